package kontiki.bench.kv;

import java.util.Optional;
import kontiki.bench.ProgressReporter;

/** The load that a benchmark generates and measures. Used only by the command's thread. */
interface KvBenchWorkload {

  /** Returns the name of the benchmark command. */
  String name();

  /** Returns the unit counted: "ops" or "events". */
  default String unit() {
    return "ops";
  }

  /** Returns the keys that the workload writes, if any. They are deleted afterwards. */
  Optional<BenchKeySpace> keys();

  /** Returns the number of connections needed in addition to {@code --conns}. */
  default int extraConnections() {
    return 0;
  }

  /** Prepares a target. Called once per target, before its warm-up. */
  default void prepare(KvBenchTarget target, ProgressReporter progress)
      throws InterruptedException {}

  /** Runs one round or a warm-up. */
  RoundResult run(KvBenchTarget target, RoundLimits limits, ProgressReporter progress)
      throws InterruptedException;
}
