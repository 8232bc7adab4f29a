package kontiki.chaos;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGeneratorFactory;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.cluster.Cluster;
import kontiki.chaos.fault.FaultDriver;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.FaultPhase;
import kontiki.chaos.fault.FaultSchedule;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.workload.Workload;

/**
 * One chaos run: injects faults while clients send requests, heals the cluster, reads the final
 * state of the store and checks the history. Runs on the caller's thread; faults are injected from
 * a separate thread.
 */
public final class ChaosRun {
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(4);

  /**
   * The parameters of a run.
   *
   * @param faults the faults to inject; may be empty
   * @param calm the delay before each fault, so that the cluster can recover from the previous one
   * @param history the history file to create; must not exist
   */
  public record Plan(
      long seed, Duration time, List<FaultKind> faults, Duration calm, Path history) {}

  private final Plan plan;
  private final PrintWriter out;

  public ChaosRun(Plan plan, PrintWriter out) {
    this.plan = plan;
    this.out = out;
  }

  /**
   * Executes the run and returns the verdicts.
   *
   * @throws IOException if the cluster does not become ready, initially or after the faults, or the
   *     history cannot be written
   */
  public List<Verdict> run(Cluster cluster, Workload workload)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    cluster.awaitReady(READY_TIMEOUT);
    say("%d members ready after %.1f s", cluster.members().size(), secondsSince(start));
    try (var history = HistoryFile.create(plan.history())) {
      history.append(
          new Event.Started(
              history.nanos(),
              plan.seed(),
              String.join(",", cluster.members()),
              InstantSource.system().millis()));
      workload.start(cluster, history);
      try {
        struck(cluster, workload, history);
      } finally {
        workload.stop();
        cluster.recover();
      }
      long healed = System.nanoTime();
      cluster.awaitReady(READY_TIMEOUT);
      say("healed: all members ready after %.1f s", secondsSince(healed));
      workload.finish(cluster, history);
    }
    var recorded = HistoryFile.read(plan.history());
    Availability.lines(recorded).forEach(out::println);
    out.flush();
    return Judgement.of(recorded, InstantSource.system());
  }

  private void struck(Cluster cluster, Workload workload, HistoryFile history)
      throws IOException, InterruptedException {
    var random = RandomGeneratorFactory.of("L64X128MixRandom").create(plan.seed());
    new FaultPhase(history, () -> fares(workload), out)
        .run(
            plan.time(),
            (note, stopped) ->
                plan.faults().isEmpty()
                    ? () -> {}
                    : new FaultDriver(
                            cluster,
                            new FaultSchedule(random, plan.faults(), plan.calm()),
                            note,
                            stopped)
                        ::run);
  }

  private static String fares(Workload workload) {
    var progress = workload.progress();
    return "%d acknowledged, %d failed, %d unknown"
        .formatted(progress.ok(), progress.failed(), progress.unknown());
  }

  private void say(String format, Object... arguments) {
    out.printf(format + "%n", arguments);
    out.flush();
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
