package kontiki.orchestrator.scheduler.plugin;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;

/** Ensures that at most one pod in the cluster uses a ReadWriteOncePod PVC. */
public final class VolumeRestrictions implements FilterPlugin {
  private static final String TAKEN =
      "node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access"
          + " mode";

  @Override
  public String name() {
    return "VolumeRestrictions";
  }

  @Override
  public NodeTest prepare(PodInfo pod, Snapshot snapshot) {
    List<String> alone =
        Claims.of(pod.pod()).stream()
            .filter(name ->
                snapshot
                    .storage()
                    .claim(pod.namespace(), name)
                    .filter(claim -> claim.getSpec().getAccessModes().contains("ReadWriteOncePod"))
                    .isPresent())
            .toList();
    if (alone.isEmpty()) {
      return NodeTest.ALL;
    }
    Predicate<NodeInfo> hasOne =
        node ->
            node.pods().stream()
                .filter(other -> other.namespace().equals(pod.namespace()))
                .anyMatch(other -> Claims.of(other.pod()).stream().anyMatch(alone::contains));
    List<String> taken = snapshot.nodes().stream().filter(hasOne).map(NodeInfo::name).toList();
    return node ->
        hasOne.test(node)
            ? Verdict.refused(TAKEN)
            // The PVC is in use on another node, so preemption on this one cannot help.
            : taken.stream().allMatch(node.name()::equals) ? Verdict.OK : Verdict.never(TAKEN);
  }

  @Override
  public Set<ClusterChange> helpedBy() {
    return Set.of(ClusterChange.POD_GONE, ClusterChange.STORAGE);
  }
}
