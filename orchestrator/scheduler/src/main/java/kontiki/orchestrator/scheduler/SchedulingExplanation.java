package kontiki.orchestrator.scheduler;

import java.util.List;
import java.util.Map;

/**
 * Why a pod is on its node or still pending.
 *
 * @param state the pod's node, or what the pod is waiting for
 * @param refusing the nodes that reject the pod, grouped by their reasons
 * @param fitting the feasible nodes, highest score first
 * @param help suggested changes that would make more nodes feasible
 */
public record SchedulingExplanation(
    String pod,
    String state,
    List<RejectedNodes> refusing,
    List<NodeScore> fitting,
    List<String> help) {
  public SchedulingExplanation {
    refusing = List.copyOf(refusing);
    fitting = List.copyOf(fitting);
    help = List.copyOf(help);
  }

  /** Nodes that reject the pod for the same reasons. */
  public record RejectedNodes(List<Reason> reasons, List<String> nodes) {
    public RejectedNodes {
      reasons = List.copyOf(reasons);
      nodes = List.copyOf(nodes);
    }
  }

  /** The plugin that rejected the node, and its reason, worded as in kube-scheduler. */
  public record Reason(String plugin, String text) {}

  /** A node's weighted score from each plugin, and their sum. The highest total is selected. */
  public record NodeScore(String node, long total, Map<String, Long> points) {
    public NodeScore {
      points = Map.copyOf(points);
    }
  }
}
