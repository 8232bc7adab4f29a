package kontiki.bench.api;

import java.util.LinkedHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "connect",
    description = {
      "Open connections that send one request and stay idle until the round is over.",
      "Measures response latency and the server's memory growth.",
    },
    footerHeading = "%nExample:%n",
    footer =
        "  kontiki ctl bench connect --connections 9000 --time 120 --rounds 1 --warm-up 0 --yes")
final class IdleConnectionsBench extends AbstractApiBench {
  private static final int MAX_CONNECTIONS = 20_000;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "1000",
      description = "HTTP/1.1 connections to open in each round (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Override
  ApiWorkload workload() {
    ApiBenchOptions.check("--connections", connections, 1, MAX_CONNECTIONS);
    var settings = new LinkedHashMap<String, String>();
    settings.put("connections", Integer.toString(connections));
    return new IdleConnectionsBenchWorkload(settings, connections);
  }
}
