package kontiki.node.kubelet.stats;

import static kontiki.base.metrics.MetricsWriter.concat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxState;
import kontiki.node.kubelet.runtime.CgroupLayout;

/** Renders the {@code /metrics} endpoints, with the upstream kubelet's metric names. Pure. */
final class KubeletMetricsRenderer {
  private static final double NANOS_PER_SECOND = 1e9;

  private KubeletMetricsRenderer() {}

  /** Writes the numbers of pods and containers. */
  static void running(MetricsWriter out, List<PodSandbox> sandboxes, List<Container> containers) {
    out.gauge("kubelet_running_pods", "Number of pods that have a running pod sandbox")
        .sample(
            sandboxes.stream()
                .filter(sandbox -> sandbox.getState() == PodSandboxState.SANDBOX_READY)
                .count());
    Family byState = out.gauge("kubelet_running_containers", "Number of containers by their state");
    Map<String, Integer> states = new LinkedHashMap<>(Map.of("running", 0));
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
    states.forEach((state, count) -> byState.sample(count, "container_state", state));
  }

  /** Renders {@code /metrics/resource}, which metrics-server scrapes. */
  static String resource(NodeStatsSnapshot snapshot, CgroupStatsReader cgroups) {
    MetricsWriter out = new MetricsWriter();
    Instant now = snapshot.at();
    cgroups.swap("/").ifPresent(swap -> swap(out, "node", swap, now));
    snapshot
        .node()
        .ifPresent(usage -> {
          out.counter("node_cpu_usage_seconds_total", "Cumulative cpu time consumed by the node")
              .sample(usage.at(), cpuSeconds(usage));
          out.gauge("node_memory_working_set_bytes", "Current working set of the node")
              .sample(usage.at(), usage.workingSetBytes());
        });
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      String[] labels = {"namespace", pod.namespace(), "pod", pod.name()};
      pod.usage().ifPresent(usage -> podResources(out, usage, labels));
      cgroups.swap(pod.cgroup()).ifPresent(swap -> swap(out, "pod", swap, now, labels));
      for (NodeStatsSnapshot.ContainerSnapshot container : pod.containers()) {
        String[] named = concat(labels, "container", container.name());
        containerResources(out, container, named);
        cgroups
            .swap(CgroupLayout.container(pod.cgroup(), container.id()))
            .ifPresent(swap -> swap(out, "container", swap, now, named));
      }
    }
    out.gauge("resource_scrape_error", "1 if there was an error, 0 otherwise").sample(0);
    return out.text();
  }

  private static void swap(
      MetricsWriter out, String level, SwapUsage swap, Instant now, String... labels) {
    out.gauge(level + "_swap_usage_bytes", "Current swap usage")
        .sample(now, swap.usedBytes(), labels);
    Long limit = swap.limitBytes();
    if (limit != null && level.equals("container")) {
      out.gauge("container_swap_limit_bytes", "Current swap limit").sample(now, limit, labels);
    }
  }

  private static void podResources(MetricsWriter out, CpuMemoryUsage usage, String[] labels) {
    out.counter("pod_cpu_usage_seconds_total", "Cumulative cpu time of the pod")
        .sample(usage.at(), cpuSeconds(usage), labels);
    out.gauge("pod_memory_working_set_bytes", "Current working set of the pod")
        .sample(usage.at(), usage.workingSetBytes(), labels);
  }

  private static void containerResources(
      MetricsWriter out, NodeStatsSnapshot.ContainerSnapshot container, String[] labels) {
    CpuMemoryUsage usage = container.usage();
    out.counter("container_cpu_usage_seconds_total", "Cumulative cpu time consumed")
        .sample(usage.at(), cpuSeconds(usage), labels);
    out.gauge("container_memory_working_set_bytes", "Current working set")
        .sample(usage.at(), usage.workingSetBytes(), labels);
    out.gauge("container_start_time_seconds", "Start time since the unix epoch")
        .sample(usage.at(), container.startedAt().toEpochMilli() / 1e3, labels);
  }

  /** Renders {@code /metrics/cadvisor}: machine, cgroup, disk and network metrics. */
  static String groups(
      NodeStatsSnapshot snapshot, long machineMemoryBytes, CgroupStatsReader cgroups) {
    DiskIoReader disks = new DiskIoReader(cgroups, Path.of("/sys"));
    MetricsWriter out = new MetricsWriter();
    out.gauge("machine_cpu_cores", "Number of logical CPU cores.")
        .sample(Runtime.getRuntime().availableProcessors());
    out.gauge("machine_memory_bytes", "Amount of memory installed on the machine.")
        .sample(machineMemoryBytes);
    snapshot.node().ifPresent(usage -> cgroupUsage(out, usage, labels("/")));
    diskIo(out, disks.node(), labels("/"));
    pressure(out, cgroups.pressure("/"), labels("/"));
    Family started = out.gauge("container_start_time_seconds", "Start time since the unix epoch");
    Family written =
        out.gauge("container_fs_usage_bytes", "Bytes used by the container's writable layer");
    for (NodeStatsSnapshot.PodStats pod : snapshot.pods()) {
      pod.usage().ifPresent(usage -> cgroupUsage(out, usage, labels(pod)));
      limits(out, cgroups.limits(pod.cgroup()), labels(pod));
      diskIo(out, disks.of(pod.cgroup()), labels(pod));
      pressure(out, cgroups.pressure(pod.cgroup()), labels(pod));
      for (NodeStatsSnapshot.ContainerSnapshot container : pod.containers()) {
        String cgroup = CgroupLayout.container(pod.cgroup(), container.id());
        String[] labels =
            labels(
                cgroup,
                container.name(),
                container.image(),
                container.id(),
                pod.namespace(),
                pod.name());
        cgroupUsage(out, container.usage(), labels);
        started.sample(container.startedAt().getEpochSecond(), labels);
        written.sample(container.writableLayer().bytes(), labels);
        pressure(out, cgroups.pressure(cgroup), labels);
        limits(out, cgroups.limits(cgroup), labels);
        diskIo(out, disks.of(cgroup), labels);
      }
      for (InterfaceStats each : pod.interfaces()) {
        network(out, each, concat(labels(pod), "interface", each.name()));
      }
    }
    return out.text();
  }

  /** Writes the usage of the cgroup of the node, a pod or a container. */
  private static void cgroupUsage(MetricsWriter out, CpuMemoryUsage usage, String[] labels) {
    out.counter("container_cpu_usage_seconds_total", "Cumulative cpu time consumed")
        .sample(usage.at(), cpuSeconds(usage), concat(labels, "cpu", "total"));
    out.gauge("container_memory_usage_bytes", "Current memory usage")
        .sample(usage.at(), usage.memoryBytes(), labels);
    out.gauge("container_memory_working_set_bytes", "Current working set")
        .sample(usage.at(), usage.workingSetBytes(), labels);
    out.gauge("container_memory_rss", "Size of RSS in bytes.")
        .sample(usage.at(), usage.rssBytes(), labels);
  }

  private static void limits(MetricsWriter out, Map<CgroupMetric, Double> values, String[] labels) {
    values.forEach((metric, value) -> metric.family(out).sample(value, labels));
  }

  private static void pressure(
      MetricsWriter out, Map<String, PressureStall> stalls, String[] labels) {
    stalls.forEach((resource, stall) -> stall.write(out, resource, labels));
  }

  private static void diskIo(
      MetricsWriter out, List<DiskIoReader.DiskIo> devices, String[] cgroup) {
    for (DiskIoReader.DiskIo io : devices) {
      String[] labels = concat(cgroup, "device", io.device());
      out.counter("container_fs_reads_total", "Completed reads", io.reads(), labels);
      out.counter("container_fs_writes_total", "Completed writes", io.writes(), labels);
      out.counter("container_fs_reads_bytes_total", "Bytes read", io.readBytes(), labels);
      out.counter("container_fs_writes_bytes_total", "Bytes written", io.writtenBytes(), labels);
    }
  }

  private static void network(MetricsWriter out, InterfaceStats stats, String[] labels) {
    String help = "Cumulative count for the pod's network interface";
    out.counter("container_network_receive_bytes_total", help, stats.rxBytes(), labels);
    out.counter("container_network_receive_errors_total", help, stats.rxErrors(), labels);
    out.counter("container_network_receive_packets_total", help, stats.rxPackets(), labels);
    out.counter("container_network_receive_packets_dropped_total", help, stats.rxDropped(), labels);
    out.counter("container_network_transmit_bytes_total", help, stats.txBytes(), labels);
    out.counter("container_network_transmit_errors_total", help, stats.txErrors(), labels);
    out.counter("container_network_transmit_packets_total", help, stats.txPackets(), labels);
    out.counter(
        "container_network_transmit_packets_dropped_total", help, stats.txDropped(), labels);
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
      String id, String container, String image, String name, String namespace, String pod) {
    return new String[] {
      "container", container,
      "id", id,
      "image", image,
      "name", name,
      "namespace", namespace,
      "pod", pod
    };
  }
}
