package kontiki.node.setup.spec;

import java.util.stream.Collectors;

/**
 * How external traffic reaches a cluster, in addition to NodePorts.
 *
 * @param gateway whether the first node runs a gateway for Ingresses
 * @param loadBalancerPool the addresses for LoadBalancer Services, in the controllers' format;
 *     empty for none
 */
public record ExternalTrafficSettings(boolean gateway, String loadBalancerPool) {
  public static final ExternalTrafficSettings NONE = new ExternalTrafficSettings(false, "");

  /** The default for {@code up}: a pool in the nodes' subnet. */
  public static final ExternalTrafficSettings DEVELOPMENT = development(NetworkSpec.DEVELOPMENT);

  /** Returns the default for {@code up} with a pool for each of the IP families. */
  public static ExternalTrafficSettings development(NetworkSpec network) {
    return new ExternalTrafficSettings(
        false,
        network.families().stream()
            .map(network.slot()::loadBalancerPool)
            .collect(Collectors.joining(",")));
  }

  public ExternalTrafficSettings withGateway() {
    return new ExternalTrafficSettings(true, loadBalancerPool);
  }
}
