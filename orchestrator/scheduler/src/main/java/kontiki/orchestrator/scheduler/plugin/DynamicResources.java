package kontiki.orchestrator.scheduler.plugin;

import java.util.Set;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;

/**
 * Rejects pods with resource claims. Dynamic resource allocation is not implemented, and a pod that
 * ran without its device would fail in ways that are hard to notice.
 */
public final class DynamicResources implements FilterPlugin {
  @Override
  public String name() {
    return "DynamicResources";
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    return pod.pod().getSpec().getResourceClaims().isEmpty()
        ? NodeTest.ALL
        : node ->
            FilterStatus.podUnschedulable(
                "resource claims (dynamic resource allocation) are not supported");
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of();
  }
}
