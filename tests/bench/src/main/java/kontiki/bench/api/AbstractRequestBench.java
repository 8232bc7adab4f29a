package kontiki.bench.api;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import picocli.CommandLine.Option;

/** Base class of the benchmarks in which concurrent clients send requests. */
abstract class AbstractRequestBench extends AbstractApiBench {
  static final int MAX_OBJECTS = 1_000_000;
  private static final int MAX_CLIENTS = 10_000;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "16",
      description =
          "Concurrent clients, each with one request in flight; they share the connections"
              + " (default: ${DEFAULT-VALUE}).")
  private int clients;

  /** Creates a workload from this command's flags. */
  final ApiWorkload workload(
      String name,
      long loaded,
      SequencedMap<String, String> extraSettings,
      ApiRequestWorkload.Operation operation) {
    ApiBenchOptions.check("--clients", clients, 1, MAX_CLIENTS);
    var settings = new LinkedHashMap<String, String>();
    settings.put("clients", Integer.toString(clients));
    addCommonSettings(settings);
    settings.putAll(extraSettings);
    return new ApiRequestWorkload(name, settings, objects.objects(), clients, loaded, operation);
  }
}
