package kontiki.node.kubelet.node;

import java.util.Set;
import kontiki.node.kubelet.pressure.Pressure;

/**
 * The node's pressure and shutdown state, which can block new pods even if the runtime is healthy.
 *
 * @param closing why the node accepts no pods at all; empty unless it is shutting down
 */
public record NodeStrain(Set<Pressure> pressures, String closing) {
  public static final NodeStrain NONE = new NodeStrain(Set.of(), "");

  public NodeStrain {
    pressures = Set.copyOf(pressures);
  }
}
