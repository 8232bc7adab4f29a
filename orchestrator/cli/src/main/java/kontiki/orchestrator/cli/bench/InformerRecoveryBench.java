package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.internal.bench.ProgressReporter;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kontiki ctl bench outage}: times how informers recover from a server restart. */
@Command(
    name = "outage",
    mixinStandardHelpOptions = true,
    description = {
      "Run informers on a continuously updated object, and report each one's longest event gap",
      "and whether it saw the last write. Restart the API server while this runs.",
    },
    footerHeading = "%nExample, with the informers' warnings suppressed:%n",
    footer = "  KONTIKI_LOG=error kontiki ctl bench outage --watchers 1000 --time 60 --yes")
final class InformerRecoveryBench implements Callable<Integer> {
  private static final int EXIT_NOT_CONFIRMED = 2;
  private static final int MAX_WATCHERS = 10_000;
  private static final int MAX_RATE = 100;

  /** Servers allow at least 100 concurrent streams per connection. */
  private static final int MAX_STREAMS_PER_CONNECTION = 100;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private KubeconfigOptions kubeconfig = new KubeconfigOptions();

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
      spec.commandLine()
          .getErr()
          .println(
              "error: this writes to "
                  + config.connection().server()
                  + ", in a temporary namespace that is deleted afterwards: confirm with --yes");
      return EXIT_NOT_CONFIRMED;
    }
    try (ProgressReporter progress = ApiBenchCommand.newProgressReporter();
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

  private void printLine(String format, Object... arguments) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(String.format(Locale.ROOT, format, arguments));
    out.flush();
  }
}
