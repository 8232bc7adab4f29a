package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.objects.Tolerations;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Rejects nodes with untolerated taints, and prefers nodes with fewer PreferNoSchedule taints. */
public final class TaintToleration implements FilterPlugin, ScorePlugin {
  private static final FilterStatus UNTOLERATED =
      FilterStatus.unresolvable("node(s) had untolerated taint(s)");

  @Override
  public String name() {
    return "TaintToleration";
  }

  @Override
  public boolean isNodeLocal() {
    return true;
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    List<Toleration> tolerations = pod.pod().getSpec().getTolerations();
    return node -> {
      for (Taint taint : node.taints()) {
        boolean blocking =
            "NoSchedule".equals(taint.getEffect()) || "NoExecute".equals(taint.getEffect());
        if (blocking && !Tolerations.tolerated(taint, tolerations)) {
          // Do not name the taint: it may contain information that users must not see.
          return UNTOLERATED;
        }
      }
      return FilterStatus.OK;
    };
  }

  @Override
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, FeasibleNodes nodes) {
    List<Toleration> tolerations = pod.pod().getSpec().getTolerations();
    return ScorePlugin.normalize(
        nodes.scoreEach(this, node -> countUntolerated(node, tolerations)), true);
  }

  private static int countUntolerated(NodeInfo node, List<Toleration> tolerations) {
    int count = 0;
    for (Taint taint : node.taints()) {
      if ("PreferNoSchedule".equals(taint.getEffect())
          && !Tolerations.tolerated(taint, tolerations)) {
        count++;
      }
    }
    return count;
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.NODE_TAINTS);
  }
}
