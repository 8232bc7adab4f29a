package kontiki.node.kubelet.node;

import java.util.Set;
import kontiki.node.kubelet.pressure.PressureCondition;

/**
 * The node's pressure and shutdown state, which can block new pods even if the runtime is healthy.
 *
 * @param shutdownReason why the node accepts no pods at all; empty unless it is shutting down
 * @param logProblem why container logs are not rotated; empty if they are
 */
public record NodePressureState(
    Set<PressureCondition> pressures, String shutdownReason, String logProblem) {
  public static final NodePressureState HEALTHY = new NodePressureState(Set.of(), "", "");

  public NodePressureState {
    pressures = Set.copyOf(pressures);
  }
}
