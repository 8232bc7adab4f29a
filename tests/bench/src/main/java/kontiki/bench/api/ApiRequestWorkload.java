package kontiki.bench.api;

import java.io.IOException;
import java.util.SequencedMap;
import kontiki.bench.ProgressReporter;

/** A workload in which concurrent clients send requests, usually for preloaded objects. */
record ApiRequestWorkload(
    String name,
    SequencedMap<String, String> settings,
    BenchObjectFactory objects,
    int clients,
    long preloadCount,
    Operation operation)
    implements ApiWorkload {
  /** The number of concurrent clients that preload objects. */
  static final int LOADERS = 32;

  /** Selects and sends the next request. */
  interface Operation {
    /**
     * Sends a request and returns the response size.
     *
     * @param number the request's sequence number, from 0 in each round
     */
    long send(BenchRequestSender requests, int client, long number)
        throws IOException, InterruptedException;
  }

  @Override
  public String unit() {
    return "requests";
  }

  @Override
  public void prepare(BenchmarkedApiServer server, ProgressReporter progress)
      throws IOException, InterruptedException {
    if (preloadCount > 0) {
      new BenchRequestSender(server, objects).preload(preloadCount, progress);
    }
  }

  @Override
  public ApiRoundResult run(BenchmarkedApiServer server, Limits limits, ProgressReporter progress)
      throws InterruptedException {
    BenchRequestSender requests = new BenchRequestSender(server, objects);
    return ClosedLoopClients.run(
        server,
        clients,
        limits,
        (client, number) -> operation.send(requests, client, number),
        progress);
  }
}
