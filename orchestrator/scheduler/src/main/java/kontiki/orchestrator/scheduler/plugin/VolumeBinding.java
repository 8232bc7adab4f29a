package kontiki.orchestrator.scheduler.plugin;

import java.util.Set;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Restricts a pod to nodes that can access its PVs and on which its unbound PVCs can be bound. */
public final class VolumeBinding implements FilterPlugin {
  @Override
  public String name() {
    return "VolumeBinding";
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    SchedulerPodVolumeClaims volumes = SchedulerPodVolumeClaims.of(pod, snapshot.storage());
    if (!volumes.problem().isEmpty()) {
      return node -> FilterStatus.podUnschedulable(volumes.problem());
    }
    if (volumes.isFullyBound() && volumes.bound().isEmpty()) {
      return NodeTest.ALL;
    }
    return node -> {
      String rejection = volumes.planFor(node.node()).rejection();
      return rejection.isEmpty() ? FilterStatus.OK : FilterStatus.unresolvable(rejection);
    };
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.NODE_LABELS, ClusterEvent.STORAGE);
  }
}
