package kontiki.kvstore.cli.bench;

import picocli.CommandLine.Option;

/** The client count and request rate flags of the request benchmarks. */
final class ClientOptions {
  static final int MOST_CLIENTS = 10_000;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "16",
      description =
          "Number of clients, spread over the connections. Each has one request in flight (default:"
              + " ${DEFAULT-VALUE}).")
  int clients;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Total requests per second. Requests that a stalled server prevents from being sent count"
              + " as slow (default: 0, unlimited).")
  double rate;

  RequestWorkload.Load load() {
    AbstractBench.check("--clients", clients, 1, MOST_CLIENTS);
    AbstractBench.check("--rate", rate, 0, AbstractBench.MOST_RATE);
    return new RequestWorkload.Load(clients, rate);
  }
}
