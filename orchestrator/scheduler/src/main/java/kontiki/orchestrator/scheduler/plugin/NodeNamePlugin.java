package kontiki.orchestrator.scheduler.plugin;

import java.util.Set;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Restricts a pod to the node in its {@code spec.nodeName}. */
public final class NodeNamePlugin implements FilterPlugin {
  @Override
  public String name() {
    return "NodeName";
  }

  @Override
  public boolean isNodeLocal() {
    return true;
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    String wanted = Pods.nodeName(pod.pod());
    if (wanted.isEmpty()) {
      return NodeTest.ALL;
    }
    return node ->
        node.name().equals(wanted)
            ? FilterStatus.OK
            : FilterStatus.unresolvable("node(s) didn't match the requested node name");
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED);
  }
}
