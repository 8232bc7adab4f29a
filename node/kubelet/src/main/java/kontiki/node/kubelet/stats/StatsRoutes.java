package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.csi.DriverFigures;
import kontiki.node.kubelet.probe.ProbeCounts;
import kontiki.node.kubelet.runtime.SandboxSpec;
import kontiki.orchestrator.client.Json;

/**
 * Serves {@code /stats/summary}, {@code /metrics} and its subpaths. Stats are collected on each
 * request. Thread-safe; blocks on calls to the container runtime.
 */
public final class StatsRoutes {
  private final KubeletConfig config;
  private final CriRuntime runtime;
  private final ProbeCounts probes;
  private final Supplier<List<Pod>> pods;
  private final DriverFigures drivers;
  private final long nodeMemory;
  private final Figures figures;
  private final Summary summary;

  /** The sources of the stats. */
  public record Sources(
      CriRuntime runtime,
      Supplier<List<Pod>> pods,
      ProbeCounts probes,
      DriverFigures drivers,
      long nodeMemoryBytes) {}

  public StatsRoutes(KubeletConfig config, Sources sources, InstantSource clock) {
    this.config = config;
    this.runtime = sources.runtime();
    this.probes = sources.probes();
    this.pods = sources.pods();
    this.drivers = sources.drivers();
    this.nodeMemory = sources.nodeMemoryBytes();
    this.figures =
        new Figures(runtime, sources.pods(), pod -> SandboxSpec.cgroupParent(config, pod), clock);
    this.summary = new Summary(config, nodeMemory, new Rates(), sources.drivers());
  }

  /**
   * Returns the metrics for a path in the Prometheus text format, or empty if the path is unknown.
   */
  public Optional<byte[]> metrics(String path) {
    return switch (path) {
      case "/metrics" ->
          Optional.of(
              MetricsPages.kubelet(
                  config.nodeName(),
                  runtime.listPodSandboxes(PodSandboxFilter.getDefaultInstance()),
                  runtime.listContainers(ContainerFilter.getDefaultInstance()),
                  pods.get().stream().flatMap(pod -> drivers.of(pod).stream()).toList()));
      case "/metrics/cadvisor" ->
          Optional.of(MetricsPages.groups(figures.read(), nodeMemory, figures::limits));
      case "/metrics/resource" -> Optional.of(MetricsPages.resource(figures.brief()));
      case "/metrics/probes" ->
          Optional.of(MetricsPages.probes(probes.counts(), probes.durations()));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the summary as JSON.
   *
   * @param brief whether to include only CPU and memory
   */
  public byte[] summary(boolean brief) {
    Reading reading = brief ? figures.brief() : figures.read();
    return Json.write(
        brief
            ? summary.brief(reading)
            : summary.full(reading, figures.nodeInterfaces(), runtime.imageFilesystems()));
  }
}
