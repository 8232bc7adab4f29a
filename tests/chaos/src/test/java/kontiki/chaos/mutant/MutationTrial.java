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
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.cluster.ProcessCluster;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.InvariantViolationException;
import kontiki.chaos.workload.ChaosWorkload;
import kontiki.chaos.workload.ChaosWorkloadKind;
import kontiki.chaos.workload.ChaosWorkloadSettings;

/**
 * Repeats runs on one cluster until one of them produces the expected verdicts.
 *
 * @param seconds the duration of each run, excluding startup, healing and checking
 * @param quietSeconds the delay in seconds before each fault
 */
record MutationTrial(
    ChaosWorkloadKind workload, int seconds, int quietSeconds, List<FaultKind> faults) {
  /** The checker name used when the run itself observes a member's incorrect behaviour. */
  static final String DIRECT_OBSERVATION = "members";

  private static final int MEMBERS = 3;

  private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

  /** No run starts later than this after all members are ready. */
  private static final Duration TIME_LIMIT = Duration.ofMinutes(4);

  MutationTrial(ChaosWorkloadKind workload, int seconds, int quietSeconds, FaultKind... faults) {
    this(workload, seconds, quietSeconds, List.of(faults));
  }

  /**
   * @param directory must not exist yet
   * @param seed the seed of the first run; incremented for each further run
   * @param isDone returns whether these verdicts complete the trial
   * @return the verdicts of the last run
   */
  List<CheckerVerdict> run(
      Path directory,
      List<String> member,
      long seed,
      Predicate<List<CheckerVerdict>> isDone,
      PrintStream log)
      throws IOException, InterruptedException {
    List<CheckerVerdict> verdicts = new ArrayList<>();
    try (ProcessCluster cluster =
        ProcessCluster.start(directory, member, MEMBERS, Set.copyOf(faults))) {
      cluster.awaitReady(START_TIMEOUT);
      long began = System.nanoTime();
      for (long next = seed; !isDone.test(verdicts); next++) {
        if (System.nanoTime() - began > TIME_LIMIT.toNanos()) {
          break;
        }
        StringWriter output = new StringWriter();
        ChaosRun run =
            new ChaosRun(
                new ChaosRun.Plan(
                    next,
                    Duration.ofSeconds(seconds),
                    faults,
                    Duration.ofSeconds(quietSeconds),
                    directory.resolve("history-" + next + ".jsonl")),
                new PrintWriter(output));
        verdicts = runAndCheck(run, cluster, workload.create(ChaosWorkloadSettings.DEFAULT, next));
        log.printf(
            "seed %d, judged after %d s%n%s",
            next, Duration.ofNanos(System.nanoTime() - began).toSeconds(), output);
        verdicts.forEach(verdict -> log.println(summarize(verdict)));
      }
    }
    return verdicts;
  }

  private static List<CheckerVerdict> runAndCheck(
      ChaosRun run, ProcessCluster cluster, ChaosWorkload workload)
      throws IOException, InterruptedException {
    try {
      return run.run(cluster, workload);
    } catch (InvariantViolationException e) {
      String seen = String.valueOf(e.getMessage());
      return List.of(new CheckerVerdict.Invalid(DIRECT_OBSERVATION, seen, List.of(seen)));
    }
  }

  private static String summarize(CheckerVerdict verdict) {
    String evidence =
        verdict instanceof CheckerVerdict.Invalid invalid
            ? ": " + invalid.evidence().getFirst()
            : "";
    return "  %s %s: %s%s"
        .formatted(
            verdict.getClass().getSimpleName(), verdict.checker(), verdict.summary(), evidence);
  }
}
