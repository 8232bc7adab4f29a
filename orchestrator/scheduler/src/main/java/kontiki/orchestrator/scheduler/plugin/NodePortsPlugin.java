package kontiki.orchestrator.scheduler.plugin;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.HostPort;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Rejects nodes on which one of the pod's host ports is already in use. */
public final class NodePortsPlugin implements FilterPlugin {
  private static final FilterStatus PORTS_IN_USE =
      FilterStatus.unschedulable("node(s) didn't have free ports for the requested pod ports");

  @Override
  public String name() {
    return "NodePorts";
  }

  @Override
  public boolean isNodeLocal() {
    return true;
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    List<HostPort> wanted = pod.hostPorts();
    if (wanted.isEmpty()) {
      return NodeTest.ALL;
    }
    Set<HostPort> exact = new HashSet<>(wanted);
    Set<HostPort> anyAddress =
        wanted.stream().map(HostPort::onAnyAddress).collect(Collectors.toSet());
    Predicate<HostPort> conflicts =
        used ->
            exact.contains(used)
                || exact.contains(used.onAnyAddress())
                || anyAddress.contains(used);
    return node -> hasConflict(node, conflicts) ? PORTS_IN_USE : FilterStatus.OK;
  }

  private static boolean hasConflict(NodeInfo node, Predicate<HostPort> conflicts) {
    return node.pods().stream().flatMap(pod -> pod.hostPorts().stream()).anyMatch(conflicts);
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.POD_DELETED);
  }
}
