package kontiki.node.host.cluster;

import java.util.List;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.value.IpFamily;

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
  public static final ExternalTrafficSettings DEVELOPMENT =
      new ExternalTrafficSettings(false, "10.200.0.128-10.200.0.254");

  /** Returns the default for {@code up} with a pool for each of these IP families. */
  public static ExternalTrafficSettings development(List<IpFamily> families) {
    return new ExternalTrafficSettings(
        false,
        families.stream()
            .map(family ->
                family == IpFamily.IPV4 ? DEVELOPMENT.loadBalancerPool : "fd00:10:200::1:0/112")
            .collect(Collectors.joining(",")));
  }

  public ExternalTrafficSettings withGateway() {
    return new ExternalTrafficSettings(true, loadBalancerPool);
  }
}
