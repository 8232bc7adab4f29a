package kontiki.bench.kv;

import java.util.SequencedMap;
import picocli.CommandLine.Option;

/** The client count and request rate flags of the request benchmarks. */
final class ClientLoadOptions {
  static final int MAX_CLIENTS = 10_000;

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

  void addSettings(SequencedMap<String, String> settings) {
    settings.put("clients", Integer.toString(clients));
    settings.put("rate", rate == 0 ? "0" : Double.toString(rate));
  }

  KvRequestWorkload.Load load() {
    AbstractBenchCommand.checkRange("--clients", clients, 1, MAX_CLIENTS);
    AbstractBenchCommand.checkRange("--rate", rate, 0, AbstractBenchCommand.MAX_RATE);
    return new KvRequestWorkload.Load(clients, rate);
  }
}
