package kontiki.bench.kv;

import java.util.Optional;
import kontiki.bench.ProgressReporter;
import kontiki.bench.kv.KvRequestWorkload.Load;

/**
 * A workload with one writer and many watchers, which must receive each write exactly once and in
 * order. An event's latency is measured from when its write was sent. The writer has its own
 * connection.
 *
 * @param streams the number of streams; watchers are spread round-robin over streams, and streams
 *     over connections
 * @param space the keys, which are written round-robin; each watcher watches a single key
 * @param writer the load of the single writing client
 */
record KvWatchWorkload(
    String name,
    int watchers,
    int streams,
    BenchKeySpace space,
    RandomValuePool values,
    Load writer)
    implements KvBenchWorkload {

  @Override
  public String unit() {
    return "events";
  }

  @Override
  public Optional<BenchKeySpace> keys() {
    return Optional.of(space);
  }

  @Override
  public int extraConnections() {
    return 1;
  }

  @Override
  public RoundResult run(KvBenchTarget target, RoundLimits limits, ProgressReporter progress)
      throws InterruptedException {
    try (var round = new KvWatchRound(this, target, limits, progress)) {
      return round.run();
    }
  }
}
