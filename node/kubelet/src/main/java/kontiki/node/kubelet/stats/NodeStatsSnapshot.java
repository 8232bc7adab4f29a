package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.node.kubelet.files.DiskUsage;

/** The stats of a node, its pods and their running containers at one point in time. */
record NodeStatsSnapshot(Instant at, Optional<CpuMemoryUsage> node, List<PodStats> pods) {
  /**
   * The stats of one pod.
   *
   * @param cgroup the pod's cgroup path
   * @param usage empty if the pod has terminated in the meantime
   */
  record PodStats(
      Pod pod,
      String cgroup,
      Optional<CpuMemoryUsage> usage,
      int processes,
      List<InterfaceStats> interfaces,
      List<ContainerSnapshot> containers) {
    String name() {
      return pod.getMetadata().getName();
    }

    String namespace() {
      return pod.getMetadata().getNamespace();
    }
  }

  /** The stats of one container, including the disk usage of its writable layer. */
  record ContainerSnapshot(
      String name,
      String id,
      String image,
      Instant startedAt,
      CpuMemoryUsage usage,
      DiskUsage writableLayer) {}
}
