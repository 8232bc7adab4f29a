package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.client.Tolerations;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Rejects nodes with untolerated taints, and prefers nodes with fewer PreferNoSchedule taints. */
public final class TaintToleration implements FilterPlugin, ScorePlugin {
  @Override
  public String name() {
    return "TaintToleration";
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
          return FilterStatus.unresolvable("node(s) had untolerated taint(s)");
        }
      }
      return FilterStatus.OK;
    };
  }

  @Override
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, List<NodeInfo> nodes) {
    List<Toleration> tolerations = pod.pod().getSpec().getTolerations();
    long[] scores = new long[nodes.size()];
    for (int i = 0; i < scores.length; i++) {
      for (Taint taint : nodes.get(i).taints()) {
        if ("PreferNoSchedule".equals(taint.getEffect())
            && !Tolerations.tolerated(taint, tolerations)) {
          scores[i]++;
        }
      }
    }
    return ScorePlugin.normalize(scores, true);
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.NODE_TAINTS);
  }
}
