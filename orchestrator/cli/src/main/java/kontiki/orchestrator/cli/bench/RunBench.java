package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kontiki ctl bench run}: measures pod startup latency and kubelet usage on a real node. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = {
      "Run real pods on one node. Measures the latency from the create request until a watch",
      "reports the pod running, and the kubelet's resource usage during startup and when idle.",
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki ctl bench run --pods 110 --rate 10 --yes")
final class RunBench implements Callable<Integer> {
  private static final int REFUSED = 2;
  private static final int MOST_PODS = 1_000;
  private static final int MOST_RATE = 1_000;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private KubeconfigOptions kubeconfig = new KubeconfigOptions();

  @Option(
      names = "--node",
      paramLabel = "NAME",
      defaultValue = "kn1",
      description = "The node to run the pods on (default: ${DEFAULT-VALUE}).")
  private String node = "";

  @Option(
      names = "--pods",
      paramLabel = "N",
      defaultValue = "110",
      description = "The number of pods (default: ${DEFAULT-VALUE}, the usual node limit).")
  private int pods;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "10",
      description = "Pods created per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "How long to measure the idle kubelet (default: ${DEFAULT-VALUE}).")
  private int idle;

  @Option(
      names = "--image",
      paramLabel = "NAME",
      defaultValue = "kontiki/kubia",
      description =
          "The image; pull it first, or the pull time is included (default: ${DEFAULT-VALUE}).")
  private String image = "";

  @Option(
      names = "--yes",
      description = "Required: confirms that the benchmark may run pods in a temporary namespace.")
  private boolean yes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    BenchOptions.check("--pods", pods, 1, MOST_PODS);
    BenchOptions.check("--rate", rate, 1, MOST_RATE);
    BenchOptions.check("--idle", idle, 1, BenchOptions.MOST_SECONDS);
    KubeConfig config = kubeconfig.load();
    if (!yes) {
      spec.commandLine()
          .getErr()
          .println(
              "error: this runs %d pods on node %s and then deletes them: confirm with --yes"
                  .formatted(pods, node));
      return REFUSED;
    }
    try (Progress progress = new Progress(System.err, System.console() != null);
        ApiClient client = ApiClient.unlimited(config, "kontiki-bench");
        FullNode full = new FullNode(client, node, image, progress)) {
      measure(full);
      progress.begin("deleting the pods");
    }
    return 0;
  }

  private void measure(FullNode full) throws InterruptedException {
    tell("kubelet before", full.usage(), 0);
    long begun = System.nanoTime();
    Usage before = full.usage();
    Histogram latencies = full.fill(pods, rate);
    double seconds = (System.nanoTime() - begun) / 1e9;
    say(
        "%d pods running, startup in ms: p50 %.0f, p90 %.0f, p99 %.0f, max %.0f; total %.1f s",
        latencies.getTotalCount(),
        latencies.getValueAtPercentile(50) / 1e6,
        latencies.getValueAtPercentile(90) / 1e6,
        latencies.getValueAtPercentile(99) / 1e6,
        latencies.getMaxValue() / 1e6,
        seconds);
    Usage filled = full.usage();
    tell("kubelet during startup", filled, filled.since(before).cpuSeconds() / seconds);
    // Let the remaining startup work finish before measuring idle usage.
    full.rest(idle);
    Usage rested = full.usage();
    long resting = System.nanoTime();
    full.rest(idle);
    Usage after = full.usage();
    tell(
        "kubelet idle",
        after,
        after.since(rested).cpuSeconds() / ((System.nanoTime() - resting) / 1e9));
  }

  private void tell(String when, Usage usage, double cores) {
    say(
        "%-22s %.0f MB resident, %.1f %% of a core",
        when, usage.residentBytes() / 1e6, cores * 100);
  }

  private void say(String format, Object... arguments) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(String.format(Locale.ROOT, format, arguments));
    out.flush();
  }
}
