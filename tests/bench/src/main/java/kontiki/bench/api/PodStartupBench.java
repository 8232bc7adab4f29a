package kontiki.bench.api;

import java.io.IOException;
import kontiki.bench.ProgressReporter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kontiki ctl bench run}: measures pod startup latency and kubelet usage on a real node. */
@Command(
    name = "run",
    description = {
      "Run real pods on one node. Measures the latency from the create request until a watch",
      "reports the pod running, and the kubelet's resource usage during startup and when idle.",
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki ctl bench run --pods 110 --rate 10 --yes")
final class PodStartupBench extends AbstractLoadCommand {
  private static final int MAX_PODS = 1_000;
  private static final int MAX_RATE = 1_000;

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
    ApiBenchOptions.check("--pods", pods, 1, MAX_PODS);
    ApiBenchOptions.check("--rate", rate, 1, MAX_RATE);
    ApiBenchOptions.check("--idle", idle, 1, ApiBenchOptions.MAX_SECONDS);
    KubeConfig config = kubeconfig.load();
    if (!yes) {
      return notConfirmed("runs %d pods on node %s and then deletes them".formatted(pods, node));
    }
    try (ProgressReporter progress = newProgressReporter();
        ApiClient client = ApiClient.unlimited(config, "kontiki-bench");
        PodDensityRun run = new PodDensityRun(client, node, image, progress)) {
      measure(run);
      progress.begin("deleting the pods");
    }
    return 0;
  }

  private void measure(PodDensityRun run) throws InterruptedException {
    printUsage("kubelet before", run.usage(), 0);
    long start = System.nanoTime();
    ProcessUsage before = run.usage();
    Histogram latencies = run.startPods(pods, rate);
    double seconds = (System.nanoTime() - start) / 1e9;
    printLine(
        "%d pods running, startup in ms: p50 %.0f, p90 %.0f, p99 %.0f, max %.0f; total %.1f s",
        latencies.getTotalCount(),
        latencies.getValueAtPercentile(50) / 1e6,
        latencies.getValueAtPercentile(90) / 1e6,
        latencies.getValueAtPercentile(99) / 1e6,
        latencies.getMaxValue() / 1e6,
        seconds);
    ProcessUsage afterStartup = run.usage();
    printUsage(
        "kubelet during startup", afterStartup, afterStartup.since(before).cpuSeconds() / seconds);
    // Let the remaining startup work finish before measuring idle usage.
    run.idle(idle);
    ProcessUsage beforeIdle = run.usage();
    long idleStart = System.nanoTime();
    run.idle(idle);
    ProcessUsage after = run.usage();
    printUsage(
        "kubelet idle",
        after,
        after.since(beforeIdle).cpuSeconds() / ((System.nanoTime() - idleStart) / 1e9));
  }

  private void printUsage(String label, ProcessUsage usage, double cores) {
    printLine(
        "%-22s %.0f MB resident, %.1f %% of a core",
        label, usage.residentBytes() / 1e6, cores * 100);
  }
}
