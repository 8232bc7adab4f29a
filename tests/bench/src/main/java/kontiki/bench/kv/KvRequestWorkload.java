package kontiki.bench.kv;

import java.util.Optional;
import java.util.stream.IntStream;
import kontiki.bench.ProgressReporter;
import kontiki.bench.ReportText;
import kontiki.kvstore.cli.KvCommandException;

/**
 * A workload in which all clients repeat the same kind of request.
 *
 * @param preloadValues the values to preload every key with, or empty to skip preloading
 */
record KvRequestWorkload(
    String name,
    Load load,
    OperationFactory factory,
    Optional<BenchKeySpace> keys,
    Optional<RandomValuePool> preloadValues)
    implements KvBenchWorkload {

  /** The number of clients that preload the keys, enough for servers to batch their writes. */
  private static final int PRELOAD_CLIENTS = 64;

  /** The load to generate. The rate is in requests per second over all clients; 0 is unlimited. */
  record Load(int clients, double rate) {}

  /** Creates the operation for one client. */
  interface OperationFactory {
    BenchOperation create(KvBenchTarget target, int client);
  }

  @Override
  public void prepare(KvBenchTarget target, ProgressReporter progress) throws InterruptedException {
    if (preloadValues.isEmpty() || keys.isEmpty()) {
      return;
    }
    var inOrder = keys.get().inOrder();
    progress.begin("loading keys into " + target.name());
    var limits = new RoundLimits(RoundLimits.MAX_TIME, inOrder.size(), target.timeout());
    OperationFactory put =
        (to, client) -> new PutBenchOperation(to, client, inOrder, preloadValues.get());
    var round = run(target, limits, progress, new Load(PRELOAD_CLIENTS, 0), put);
    if (round.failed() > 0 && !progress.isInterrupted()) {
      throw KvCommandException.failed(
          target.name() + ": failed to load the keys: " + ReportText.pairs(round.errors()));
    }
  }

  @Override
  public RoundResult run(KvBenchTarget target, RoundLimits limits, ProgressReporter progress)
      throws InterruptedException {
    return run(target, limits, progress, load, factory);
  }

  static RoundResult run(
      KvBenchTarget target,
      RoundLimits limits,
      ProgressReporter progress,
      Load load,
      OperationFactory factory)
      throws InterruptedException {
    var requests =
        IntStream.range(0, load.clients()).mapToObj(i -> factory.create(target, i)).toList();
    var pace = RequestPacer.of(load.rate(), load.clients());
    return new ClosedLoopDriver(requests, target.connections(), limits, pace, progress).run();
  }
}
