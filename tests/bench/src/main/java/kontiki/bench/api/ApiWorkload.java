package kontiki.bench.api;

import java.io.IOException;
import java.util.SequencedMap;
import kontiki.bench.ProgressReporter;

/** The load that a benchmark applies to each server in every round. */
interface ApiWorkload {
  /** Returns the name shown in the report. */
  String name();

  /** Returns the unit that is counted, such as {@code requests} or {@code events}. */
  String unit();

  /** Returns the workload's flags and their values. */
  SequencedMap<String, String> settings();

  /** Creates the objects that the rounds need. */
  void prepare(BenchmarkedApiServer server, ProgressReporter progress)
      throws IOException, InterruptedException;

  /** Runs one round. Returns early if the benchmark is interrupted. */
  ApiRoundResult run(BenchmarkedApiServer server, Limits limits, ProgressReporter progress)
      throws IOException, InterruptedException;

  /**
   * The limits of a round, which stops at whichever is reached first.
   *
   * @param total the maximum number of requests
   */
  record Limits(int seconds, long total) {}
}
