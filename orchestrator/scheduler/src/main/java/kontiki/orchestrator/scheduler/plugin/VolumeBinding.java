package kontiki.orchestrator.scheduler.plugin;

import java.util.Set;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;

/** Restricts a pod to nodes that can access its PVs and on which its unbound PVCs can be bound. */
public final class VolumeBinding implements FilterPlugin {
  @Override
  public String name() {
    return "VolumeBinding";
  }

  @Override
  public NodeTest prepare(PodInfo pod, Snapshot snapshot) {
    PodVolumes volumes = PodVolumes.of(pod, snapshot.storage());
    if (!volumes.problem().isEmpty()) {
      return node -> Verdict.nowhere(volumes.problem());
    }
    if (volumes.isComplete() && volumes.bound().isEmpty()) {
      return NodeTest.ALL;
    }
    return node -> {
      String refusal = volumes.on(node.node()).refusal();
      return refusal.isEmpty() ? Verdict.OK : Verdict.never(refusal);
    };
  }

  @Override
  public Set<ClusterChange> helpedBy() {
    return Set.of(ClusterChange.NODE_ADDED, ClusterChange.NODE_LABELS, ClusterChange.STORAGE);
  }
}
