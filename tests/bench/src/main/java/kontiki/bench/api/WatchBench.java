package kontiki.bench.api;

import java.util.LinkedHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "watch",
    description = {
      "Watch objects that are updated at a fixed rate. Checks that each watcher receives every",
      "event once and in order, and measures the latency from write to event.",
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki ctl bench watch --watchers 1000 --rate 100 --conns 4 --yes")
final class WatchBench extends AbstractApiBench {
  private static final int MAX_WATCHERS = 100_000;
  private static final int MAX_RATE = 100_000;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "100",
      description = "Watches, spread over the connections (default: ${DEFAULT-VALUE}).")
  private int watchers;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "100",
      description = "Writes per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--writers",
      paramLabel = "N",
      defaultValue = "8",
      description =
          "Writers, each updating its own object, one request at a time (default:"
              + " ${DEFAULT-VALUE}).")
  private int writers;

  @Override
  ApiWorkload workload() {
    ApiBenchOptions.check("--watchers", watchers, 1, MAX_WATCHERS);
    ApiBenchOptions.check("--rate", rate, 1, MAX_RATE);
    ApiBenchOptions.check("--writers", writers, 1, WatchBenchWriteMarker.MAX_WRITERS);
    var settings = new LinkedHashMap<String, String>();
    settings.put("watchers", Integer.toString(watchers));
    settings.put("rate", Integer.toString(rate));
    settings.put("writers", Integer.toString(writers));
    addCommonSettings(settings);
    return new ApiWatchWorkload(settings, objects.objects(), watchers, writers, rate);
  }
}
