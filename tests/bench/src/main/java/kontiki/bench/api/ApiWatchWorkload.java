package kontiki.bench.api;

import java.io.IOException;
import java.util.SequencedMap;
import kontiki.bench.ProgressReporter;

/**
 * A workload that watches objects while they are updated at a fixed rate.
 *
 * @param writers the number of writers, each of which updates its own object
 * @param rate the total writes per second
 */
record ApiWatchWorkload(
    SequencedMap<String, String> settings,
    BenchObjectFactory objects,
    int watchers,
    int writers,
    int rate)
    implements ApiWorkload {

  @Override
  public String name() {
    return "watch";
  }

  @Override
  public String unit() {
    return "events";
  }

  @Override
  public void prepare(BenchmarkedApiServer server, ProgressReporter progress)
      throws IOException, InterruptedException {
    new BenchRequestSender(server, objects).preload(writers, progress);
  }

  @Override
  public ApiRoundResult run(BenchmarkedApiServer server, Limits limits, ProgressReporter progress)
      throws IOException, InterruptedException {
    try (ApiWatchRound round = new ApiWatchRound(server, this, progress)) {
      return round.run(limits);
    }
  }
}
