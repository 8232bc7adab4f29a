package kontiki.orchestrator.scheduler.plugin;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Ensures that at most one pod in the cluster uses a ReadWriteOncePod PVC. */
public final class VolumeRestrictions implements FilterPlugin {
  private static final String READ_WRITE_ONCE_POD_CONFLICT =
      "node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access"
          + " mode";

  @Override
  public String name() {
    return "VolumeRestrictions";
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    List<String> exclusiveClaims =
        Claims.of(pod.pod()).stream()
            .filter(name ->
                snapshot
                    .storage()
                    .claim(pod.namespace(), name)
                    .filter(claim -> claim.getSpec().getAccessModes().contains("ReadWriteOncePod"))
                    .isPresent())
            .toList();
    if (exclusiveClaims.isEmpty()) {
      return NodeTest.ALL;
    }
    Predicate<NodeInfo> usesClaim =
        node ->
            node.pods().stream()
                .filter(other -> other.namespace().equals(pod.namespace()))
                .anyMatch(
                    other -> Claims.of(other.pod()).stream().anyMatch(exclusiveClaims::contains));
    List<String> conflictingNodes =
        snapshot.nodes().stream().filter(usesClaim).map(NodeInfo::name).toList();
    return node ->
        usesClaim.test(node)
            ? FilterStatus.unschedulable(READ_WRITE_ONCE_POD_CONFLICT)
            // The PVC is in use on another node, so preemption on this one cannot help.
            : conflictingNodes.stream().allMatch(node.name()::equals)
                ? FilterStatus.OK
                : FilterStatus.unresolvable(READ_WRITE_ONCE_POD_CONFLICT);
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.POD_DELETED, ClusterEvent.STORAGE);
  }
}
