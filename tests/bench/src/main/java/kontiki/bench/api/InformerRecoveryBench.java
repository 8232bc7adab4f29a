package kontiki.bench.api;

import java.io.IOException;
import kontiki.bench.ProgressReporter;
import kontiki.orchestrator.client.KubeConfig;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kontiki ctl bench outage}: times how informers recover from a server restart. */
@Command(
    name = "outage",
    description = {
      "Run informers on a continuously updated object, and report each one's longest event gap",
      "and whether it saw the last write. Restart the API server while this runs.",
    },
    footerHeading = "%nExample, with the informers' warnings suppressed:%n",
    footer = "  KONTIKI_LOG=error kontiki ctl bench outage --watchers 1000 --time 60 --yes")
final class InformerRecoveryBench extends AbstractLoadCommand {
  private static final int MAX_WATCHERS = 10_000;
  private static final int MAX_RATE = 100;

  /** Servers allow at least 100 concurrent streams per connection. */
  private static final int MAX_STREAMS_PER_CONNECTION = 100;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Informers, spread over the connections (default: ${DEFAULT-VALUE}).")
  private int watchers;

  @Option(
      names = "--conns",
      paramLabel = "N",
      defaultValue = "100",
      description = "HTTP/2 connections to the server (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "4",
      description = "Writes per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--time",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "How long to keep writing (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--yes",
      description = "Required: confirms that the benchmark may write to a temporary namespace.")
  private boolean yes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ApiBenchOptions.check("--watchers", watchers, 1, MAX_WATCHERS);
    ApiBenchOptions.check(
        "--conns",
        connections,
        Math.ceilDiv(watchers, MAX_STREAMS_PER_CONNECTION),
        ApiBenchOptions.MAX_CONNECTIONS);
    ApiBenchOptions.check("--rate", rate, 1, MAX_RATE);
    ApiBenchOptions.check("--time", seconds, 1, ApiBenchOptions.MAX_SECONDS);
    KubeConfig config = kubeconfig.load();
    if (!yes) {
      return writesNotConfirmed(config);
    }
    try (ProgressReporter progress = newProgressReporter();
        InformerOutageBenchRun outage = new InformerOutageBenchRun(config, connections, progress)) {
      outage.startInformers(watchers);
      printLine("%,d informers synced", watchers);
      double longestOutage = outage.write(rate, seconds);
      printLine("longest time without a successful write: %.1f s", longestOutage);
      long behind = outage.awaitLastWrite();
      printGaps(outage.maxGaps());
      printLine("%,d informers missed the last write", behind);
      return behind == 0 ? 0 : 1;
    }
  }

  private void printGaps(Histogram millis) {
    printLine(
        "longest event gap per informer, in ms: p50 %,d, p99 %,d, max %,d",
        millis.getValueAtPercentile(50), millis.getValueAtPercentile(99), millis.getMaxValue());
  }
}
