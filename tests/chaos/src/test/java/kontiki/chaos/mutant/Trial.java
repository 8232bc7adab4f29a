package kontiki.chaos.mutant;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import kontiki.chaos.ChaosRun;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.cluster.ProcessCluster;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.MisconductException;
import kontiki.chaos.workload.Load;
import kontiki.chaos.workload.Workload;
import kontiki.chaos.workload.WorkloadKind;

/**
 * Repeats runs on one cluster until one of them produces the expected verdicts.
 *
 * @param seconds the duration of each run, excluding startup, healing and checking
 * @param calm the delay in seconds before each fault
 */
record Trial(WorkloadKind workload, int seconds, int calm, List<FaultKind> faults) {
  /** The checker name used when the run itself observes a member's incorrect behaviour. */
  static final String MEMBERS_THEMSELVES = "members";

  private static final int MEMBERS = 3;

  private static final Duration START = Duration.ofMinutes(4);

  /** No run starts later than this after all members are ready. */
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  Trial(WorkloadKind workload, int seconds, int calm, FaultKind... faults) {
    this(workload, seconds, calm, List.of(faults));
  }

  /**
   * @param directory must not exist yet
   * @param seed the seed of the first run; incremented for each further run
   * @param enough returns whether these verdicts complete the trial
   * @return the verdicts of the last run
   */
  List<Verdict> run(
      Path directory,
      List<String> member,
      long seed,
      Predicate<List<Verdict>> enough,
      PrintStream log)
      throws IOException, InterruptedException {
    List<Verdict> verdicts = new ArrayList<>();
    try (ProcessCluster cluster =
        ProcessCluster.start(directory, member, MEMBERS, Set.copyOf(faults))) {
      cluster.awaitReady(START);
      long began = System.nanoTime();
      for (long next = seed; !enough.test(verdicts); next++) {
        if (System.nanoTime() - began > PATIENCE.toNanos()) {
          break;
        }
        StringWriter said = new StringWriter();
        ChaosRun run =
            new ChaosRun(
                new ChaosRun.Plan(
                    next,
                    Duration.ofSeconds(seconds),
                    faults,
                    Duration.ofSeconds(calm),
                    directory.resolve("history-" + next + ".jsonl")),
                new PrintWriter(said));
        verdicts = judged(run, cluster, workload.create(Load.DEFAULT, next));
        log.printf(
            "seed %d, judged after %d s%n%s",
            next, Duration.ofNanos(System.nanoTime() - began).toSeconds(), said);
        verdicts.forEach(verdict -> log.println(brief(verdict)));
      }
    }
    return verdicts;
  }

  private static List<Verdict> judged(ChaosRun run, ProcessCluster cluster, Workload workload)
      throws IOException, InterruptedException {
    try {
      return run.run(cluster, workload);
    } catch (MisconductException e) {
      String seen = String.valueOf(e.getMessage());
      return List.of(new Verdict.Invalid(MEMBERS_THEMSELVES, seen, List.of(seen)));
    }
  }

  private static String brief(Verdict verdict) {
    String evidence =
        verdict instanceof Verdict.Invalid invalid ? ": " + invalid.evidence().getFirst() : "";
    return "  %s %s: %s%s"
        .formatted(
            verdict.getClass().getSimpleName(), verdict.checker(), verdict.summary(), evidence);
  }
}
