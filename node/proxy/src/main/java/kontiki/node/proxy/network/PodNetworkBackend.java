package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;

/** Sets up the kernel state, other than routes, that one pod network mode needs. */
interface PodNetworkBackend {
  /**
   * Configures the backend's interface and related state for the plan.
   *
   * @return the next hop of each pod CIDR in {@code ip route} syntax, such as {@code via 10.0.0.2}
   */
  SortedMap<String, String> prepare(PodNetworkPlan plan) throws IOException;

  /** Returns the backend's interface, if any. Those of other backends are removed. */
  Optional<String> link();

  /** Returns the pod MTU, or 0 to use the default. */
  int mtu();

  /** Removes the backend's state other than its interface and routes. */
  default void remove() throws IOException {}
}
