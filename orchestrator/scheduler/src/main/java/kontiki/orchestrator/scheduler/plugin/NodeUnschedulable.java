package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import java.util.Set;
import kontiki.orchestrator.objects.Tolerations;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Rejects cordoned nodes. */
public final class NodeUnschedulable implements FilterPlugin {
  private static final Taint CORDON =
      new TaintBuilder()
          .withKey("node.kubernetes.io/unschedulable")
          .withEffect("NoSchedule")
          .build();

  private static final FilterStatus UNSCHEDULABLE =
      FilterStatus.unresolvable("node(s) were unschedulable");

  @Override
  public String name() {
    return "NodeUnschedulable";
  }

  @Override
  public boolean isNodeLocal() {
    return true;
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    boolean tolerated = Tolerations.tolerated(CORDON, pod.pod().getSpec().getTolerations());
    return node -> node.unschedulable() && !tolerated ? UNSCHEDULABLE : FilterStatus.OK;
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.NODE_TAINTS);
  }
}
