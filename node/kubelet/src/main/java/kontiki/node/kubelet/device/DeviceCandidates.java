package kontiki.node.kubelet.device;

import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import kontiki.node.deviceplugin.pb.Allocation;
import kontiki.node.kubelet.plan.PodSpecContainers;

/**
 * The devices of one resource that a container may get. Pure.
 *
 * @param available all of their IDs
 * @param reusable those that the pod already has, such as the devices of its init containers. They
 *     must be used first, because the scheduler counts them only once.
 */
record DeviceCandidates(List<String> available, List<String> reusable) {
  /**
   * Finds the candidates for a container.
   *
   * @param ofPod the pod's allocations of this resource
   * @param unused the healthy devices that no other pod has
   */
  static DeviceCandidates of(
      PodSpec spec, String container, List<Allocation> ofPod, Collection<String> unused) {
    SortedSet<String> available = new TreeSet<>(unused);
    Set<String> owned = new HashSet<>();
    for (Allocation allocation : ofPod) {
      owned.addAll(allocation.getIdsList());
      if (runTogether(spec, container, allocation.getContainer())) {
        allocation.getIdsList().forEach(available::remove);
      }
    }
    return new DeviceCandidates(
        List.copyOf(available), available.stream().filter(owned::contains).toList());
  }

  /** Two containers run together unless the earlier one is an init container that exits first. */
  private static boolean runTogether(PodSpec spec, String one, String other) {
    return !one.equals(other)
        && spec.getInitContainers().stream()
            .filter(init -> init.getName().equals(one) || init.getName().equals(other))
            .findFirst()
            .map(PodSpecContainers::isSidecar)
            .orElse(true);
  }

  /** Selects devices. Preferred IDs that are not available are ignored. */
  List<String> select(int count, List<String> preferred) {
    return Stream.of(reusable, preferred, available)
        .flatMap(List::stream)
        .filter(new HashSet<>(available)::contains)
        .distinct()
        .limit(count)
        .toList();
  }
}
