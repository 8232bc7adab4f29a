package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The stats of a node, its pods and their running containers at one point in time. */
record Reading(Instant at, Optional<Usage> node, List<OfPod> pods) {
  /**
   * The stats of one pod.
   *
   * @param cgroup the pod's cgroup path
   * @param usage empty if the pod has terminated in the meantime
   */
  record OfPod(
      Pod pod,
      String cgroup,
      Optional<Usage> usage,
      int processes,
      List<NetworkInterface> interfaces,
      List<OfContainer> containers) {
    String name() {
      return pod.getMetadata().getName();
    }

    String namespace() {
      return pod.getMetadata().getNamespace();
    }
  }

  /**
   * The stats of one container.
   *
   * @param written the disk usage of its writable layer
   */
  record OfContainer(
      String name, String id, String image, Instant startedAt, Usage usage, Content written) {}
}
