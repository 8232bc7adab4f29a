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
import kontiki.node.kubelet.csi.CsiVolumeStatsProvider;
import kontiki.node.kubelet.probe.ProbeMetrics;
import kontiki.orchestrator.client.Json;

/**
 * Serves {@code /stats/summary}, {@code /metrics} and its subpaths. Stats are collected on each
 * request. Thread-safe; blocks on calls to the container runtime.
 */
public final class StatsHandler {
  private final KubeletConfig config;
  private final Sources sources;
  private final StatsProvider stats;
  private final StatsSummaryBuilder summary;

  /** The sources of the stats. */
  public record Sources(
      CriRuntime runtime,
      Supplier<List<Pod>> pods,
      ProbeMetrics probes,
      CsiVolumeStatsProvider drivers,
      long nodeMemoryBytes) {}

  public StatsHandler(KubeletConfig config, Sources sources, InstantSource clock) {
    this.config = config;
    this.sources = sources;
    this.stats = new StatsProvider(sources.runtime, sources.pods, config, clock);
    this.summary = new StatsSummaryBuilder(config, sources.nodeMemoryBytes, sources.drivers);
  }

  /** Returns a path's metrics in the Prometheus text format, or empty if the path is unknown. */
  public Optional<String> metrics(String path) {
    return switch (path) {
      case "/metrics" ->
          Optional.of(
              KubeletMetricsRenderer.kubelet(
                  config.nodeName(),
                  sources.runtime.listPodSandboxes(PodSandboxFilter.getDefaultInstance()),
                  sources.runtime.listContainers(ContainerFilter.getDefaultInstance()),
                  sources.pods.get().stream()
                      .flatMap(pod -> sources.drivers.of(pod).stream())
                      .toList()));
      case "/metrics/cadvisor" ->
          Optional.of(
              KubeletMetricsRenderer.groups(stats.read(), sources.nodeMemoryBytes, stats::limits));
      case "/metrics/resource" ->
          Optional.of(KubeletMetricsRenderer.resource(stats.readCpuAndMemory()));
      case "/metrics/probes" -> Optional.of(sources.probes.text());
      default -> Optional.empty();
    };
  }

  /** Returns the summary as JSON. */
  public byte[] summary(boolean onlyCpuAndMemory) {
    NodeStatsSnapshot snapshot = onlyCpuAndMemory ? stats.readCpuAndMemory() : stats.read();
    return Json.write(
        onlyCpuAndMemory
            ? summary.cpuAndMemory(snapshot)
            : summary.full(snapshot, stats.nodeInterfaces(), sources.runtime.imageFilesystems()));
  }
}
