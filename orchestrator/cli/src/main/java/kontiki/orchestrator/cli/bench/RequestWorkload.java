package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.util.SequencedMap;

/**
 * A workload in which clients send requests, usually for preloaded objects.
 *
 * @param clients the number of concurrent clients
 * @param loaded the number of objects to preload
 */
record RequestWorkload(
    String name,
    SequencedMap<String, String> settings,
    Objects objects,
    int clients,
    long loaded,
    Choice choice)
    implements Workload {
  /** The number of concurrent clients that preload objects. */
  static final int LOADERS = 32;

  /** Selects and sends the next request. */
  interface Choice {
    /**
     * Sends a request and returns the response size.
     *
     * @param number the request's sequence number, from 0 in each round
     */
    long send(Requests requests, int client, long number) throws IOException, InterruptedException;
  }

  @Override
  public String unit() {
    return "requests";
  }

  @Override
  public void prepare(Server server, Progress progress) throws IOException, InterruptedException {
    if (loaded > 0) {
      new Requests(server, objects).load(loaded, progress);
    }
  }

  @Override
  public Round run(Server server, Limits limits, Progress progress) throws InterruptedException {
    Requests requests = new Requests(server, objects);
    return Clients.run(
        server,
        clients,
        limits,
        (client, number) -> choice.send(requests, client, number),
        progress);
  }
}
