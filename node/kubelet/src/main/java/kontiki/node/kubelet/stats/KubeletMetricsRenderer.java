package kontiki.node.kubelet.stats;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxState;
import kontiki.node.kubelet.probe.ProbeDurationHistogram;
import kontiki.node.kubelet.probe.ProbeMetrics;

/** Renders the {@code /metrics} endpoints, with the upstream kubelet's metric names. Pure. */
final class KubeletMetricsRenderer {
  private static final double NANOS_PER_SECOND = 1e9;

  private KubeletMetricsRenderer() {}

  /**
   * Renders {@code /metrics}: the kubelet's own metrics and those of CSI volumes.
   *
   * @param volumes volume stats in the format of the Summary API
   */
  static byte[] kubelet(
      String node,
      List<PodSandbox> sandboxes,
      List<Container> containers,
      List<Map<String, Object>> volumes) {
    MetricsTextWriter text = new MetricsTextWriter();
    text.family("kubelet_node_name", "gauge", "The node's name. The count is always 1.")
        .sample(1, "node", node);
    text.family("kubelet_running_pods", "gauge", "Number of pods that have a running pod sandbox")
        .sample(
            sandboxes.stream()
                .filter(sandbox -> sandbox.getState() == PodSandboxState.SANDBOX_READY)
                .count());
    text.family("kubelet_running_containers", "gauge", "Number of containers by their state");
    Map<String, Integer> states = new LinkedHashMap<>();
    for (Container container : containers) {
      String state =
          switch (container.getState()) {
            case CONTAINER_CREATED -> "created";
            case CONTAINER_RUNNING -> "running";
            case CONTAINER_EXITED -> "exited";
            case CONTAINER_UNKNOWN, UNRECOGNIZED -> "unknown";
          };
      states.merge(state, 1, Integer::sum);
    }
    states.forEach((state, count) -> text.sample(count, "container_state", state));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      text.family(
              "process_cpu_seconds_total", "counter", "Total CPU time of this process in seconds")
          .sample(system.getProcessCpuTime() / NANOS_PER_SECOND);
    }
    text.family("process_resident_memory_bytes", "gauge", "Resident memory size in bytes")
        .sample(HostStats.residentBytes());
    PvcMetrics.write(text, volumes);
    return text.bytes();
  }

  /** Renders {@code /metrics/probes}. */
  static byte[] probes(
      Map<ProbeMetrics.Key, Long> counts, Map<ProbeMetrics.Key, ProbeDurationHistogram> durations) {
    MetricsTextWriter text =
        new MetricsTextWriter()
            .family("prober_probe_total", "counter", "Probes of containers by their result");
    counts.forEach((key, count) ->
        text.sample(
            count,
            "container",
            key.container(),
            "namespace",
            key.namespace(),
            "pod",
            key.pod(),
            "pod_uid",
            key.uid(),
            "probe_type",
            key.type(),
            "result",
            key.successful() ? "successful" : "failed"));
    text.family(
        "prober_probe_duration_seconds", "histogram", "Duration in seconds for a probe response.");
    durations.forEach((key, each) -> {
      String[] labels = {
        "container",
        key.container(),
        "namespace",
        key.namespace(),
        "pod",
        key.pod(),
        "probe_type",
        key.type()
      };
      text.histogram(
          ProbeDurationHistogram.BOUNDS, each.counts(), each.count(), each.seconds(), labels);
    });
    return text.bytes();
  }

  /** Renders {@code /metrics/resource}, which metrics-server scrapes. */
  static byte[] resource(NodeStatsSnapshot snapshot) {
    MetricsTextWriter text = new MetricsTextWriter();
    text.family(
        "node_cpu_usage_seconds_total", "counter", "Cumulative cpu time consumed by the node");
    snapshot.node().ifPresent(usage -> text.sample(usage.at(), cpuSeconds(usage)));
    text.family("node_memory_working_set_bytes", "gauge", "Current working set of the node");
    snapshot.node().ifPresent(usage -> text.sample(usage.at(), usage.workingSetBytes()));

    text.family("pod_cpu_usage_seconds_total", "counter", "Cumulative cpu time of the pod");
    pods(text, snapshot, KubeletMetricsRenderer::cpuSeconds);
    text.family("pod_memory_working_set_bytes", "gauge", "Current working set of the pod");
    pods(text, snapshot, CpuMemoryUsage::workingSetBytes);

    text.family("container_cpu_usage_seconds_total", "counter", "Cumulative cpu time consumed");
    containers(text, snapshot, container -> cpuSeconds(container.usage()));
    text.family("container_memory_working_set_bytes", "gauge", "Current working set");
    containers(text, snapshot, container -> container.usage().workingSetBytes());
    text.family("container_start_time_seconds", "gauge", "Start time since the unix epoch");
    containers(text, snapshot, container -> container.startedAt().toEpochMilli() / 1e3);
    text.family("resource_scrape_error", "gauge", "1 if there was an error, 0 otherwise").sample(0);
    return text.bytes();
  }

  private static void pods(
      MetricsTextWriter text, NodeStatsSnapshot snapshot, ToDoubleFunction<CpuMemoryUsage> value) {
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      pod.usage()
          .ifPresent(usage ->
              text.sample(
                  usage.at(),
                  value.applyAsDouble(usage),
                  "namespace",
                  pod.namespace(),
                  "pod",
                  pod.name()));
    }
  }

  private static void containers(
      MetricsTextWriter text,
      NodeStatsSnapshot snapshot,
      ToDoubleFunction<NodeStatsSnapshot.ContainerSnapshot> value) {
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      for (NodeStatsSnapshot.ContainerSnapshot container : pod.containers()) {
        text.sample(
            container.usage().at(),
            value.applyAsDouble(container),
            "container",
            container.name(),
            "namespace",
            pod.namespace(),
            "pod",
            pod.name());
      }
    }
  }

  /** Renders {@code /metrics/cadvisor}: machine, cgroup and network metrics. */
  static byte[] groups(
      NodeStatsSnapshot snapshot,
      long machineMemoryBytes,
      Function<String, Map<CgroupMetric, Double>> limitsOf) {
    MetricsTextWriter text = new MetricsTextWriter();
    text.family("machine_cpu_cores", "gauge", "Number of logical CPU cores.")
        .sample(Runtime.getRuntime().availableProcessors());
    text.family("machine_memory_bytes", "gauge", "Amount of memory installed on the machine.")
        .sample(machineMemoryBytes);
    text.family("container_cpu_usage_seconds_total", "counter", "Cumulative cpu time consumed");
    groups(text, snapshot, KubeletMetricsRenderer::cpuSeconds, "cpu", "total");
    text.family("container_memory_usage_bytes", "gauge", "Current memory usage");
    groups(text, snapshot, CpuMemoryUsage::memoryBytes);
    text.family("container_memory_working_set_bytes", "gauge", "Current working set");
    groups(text, snapshot, CpuMemoryUsage::workingSetBytes);
    text.family("container_memory_rss", "gauge", "Size of RSS in bytes.");
    groups(text, snapshot, CpuMemoryUsage::rssBytes);
    text.family("container_start_time_seconds", "gauge", "Start time since the unix epoch");
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      for (NodeStatsSnapshot.ContainerSnapshot container : pod.containers()) {
        text.sample(container.startedAt().getEpochSecond(), labels(pod, container));
      }
    }
    text.family(
        "container_fs_usage_bytes", "gauge", "Bytes used by the container's writable layer");
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      for (NodeStatsSnapshot.ContainerSnapshot container : pod.containers()) {
        text.sample(container.writableLayer().bytes(), labels(pod, container));
      }
    }
    limits(text, snapshot, limitsOf);
    network(text, snapshot, "container_network_receive_bytes_total", InterfaceStats::rxBytes);
    network(text, snapshot, "container_network_receive_errors_total", InterfaceStats::rxErrors);
    network(text, snapshot, "container_network_transmit_bytes_total", InterfaceStats::txBytes);
    network(text, snapshot, "container_network_transmit_errors_total", InterfaceStats::txErrors);
    network(text, snapshot, "container_network_receive_packets_total", InterfaceStats::rxPackets);
    network(
        text,
        snapshot,
        "container_network_receive_packets_dropped_total",
        InterfaceStats::rxDropped);
    network(text, snapshot, "container_network_transmit_packets_total", InterfaceStats::txPackets);
    network(
        text,
        snapshot,
        "container_network_transmit_packets_dropped_total",
        InterfaceStats::txDropped);
    return text.bytes();
  }

  /** Writes a sample for the cgroups of the node, each pod and each container. */
  private static void groups(
      MetricsTextWriter text,
      NodeStatsSnapshot snapshot,
      ToDoubleFunction<CpuMemoryUsage> value,
      String... extraLabels) {
    snapshot
        .node()
        .ifPresent(usage ->
            text.sample(usage.at(), value.applyAsDouble(usage), concat(labels("/"), extraLabels)));
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      pod.usage()
          .ifPresent(usage ->
              text.sample(
                  usage.at(), value.applyAsDouble(usage), concat(labels(pod), extraLabels)));
      for (NodeStatsSnapshot.ContainerSnapshot container : pod.containers()) {
        text.sample(
            container.usage().at(),
            value.applyAsDouble(container.usage()),
            concat(labels(pod, container), extraLabels));
      }
    }
  }

  private static void limits(
      MetricsTextWriter text,
      NodeStatsSnapshot snapshot,
      Function<String, Map<CgroupMetric, Double>> limitsOf) {
    Map<List<String>, Map<CgroupMetric, Double>> byLabels = new LinkedHashMap<>();
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      byLabels.put(List.of(labels(pod)), limitsOf.apply(pod.cgroup()));
      for (NodeStatsSnapshot.ContainerSnapshot container : pod.containers()) {
        byLabels.put(
            List.of(labels(pod, container)), limitsOf.apply(pod.cgroup() + "/" + container.id()));
      }
    }
    for (CgroupMetric metric : CgroupMetric.values()) {
      metric.beginFamily(text);
      byLabels.forEach((labels, values) -> {
        Double value = values.get(metric);
        if (value != null) {
          text.sample(value, labels.toArray(String[]::new));
        }
      });
    }
  }

  private static void network(
      MetricsTextWriter text,
      NodeStatsSnapshot snapshot,
      String name,
      ToLongFunction<InterfaceStats> value) {
    text.family(name, "counter", "Cumulative count for the pod's network interface");
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      for (InterfaceStats each : pod.interfaces()) {
        text.sample(value.applyAsLong(each), concat(labels(pod), "interface", each.name()));
      }
    }
  }

  private static double cpuSeconds(CpuMemoryUsage usage) {
    return usage.cpuNanos() / NANOS_PER_SECOND;
  }

  private static String[] labels(String id) {
    return labels(id, "", "", "", "", "");
  }

  private static String[] labels(NodeStatsSnapshot.PodStats pod) {
    return labels(pod.cgroup(), "", "", "", pod.namespace(), pod.name());
  }

  private static String[] labels(
      NodeStatsSnapshot.PodStats pod, NodeStatsSnapshot.ContainerSnapshot container) {
    return labels(
        pod.cgroup() + "/" + container.id(),
        container.name(),
        container.image(),
        container.id(),
        pod.namespace(),
        pod.name());
  }

  private static String[] labels(
      String id, String container, String image, String name, String namespace, String pod) {
    return new String[] {
      "container",
      container,
      "id",
      id,
      "image",
      image,
      "name",
      name,
      "namespace",
      namespace,
      "pod",
      pod
    };
  }

  private static String[] concat(String[] labels, String... extraLabels) {
    String[] all = Arrays.copyOf(labels, labels.length + extraLabels.length);
    System.arraycopy(extraLabels, 0, all, labels.length, extraLabels.length);
    return all;
  }
}
