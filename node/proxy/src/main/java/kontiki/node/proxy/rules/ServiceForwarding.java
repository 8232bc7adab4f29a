package kontiki.node.proxy.rules;

import java.util.List;
import java.util.Optional;
import kontiki.node.proxy.rules.ServicePlan.DenyAction;
import kontiki.node.proxy.rules.ServicePlan.Frontend;
import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * What the rules for a {@link ServicePlan} do with one new connection. Pure.
 *
 * @param endpoints the endpoints among which the node chooses
 * @param masquerades whether the connection leaves the node with the node's address
 */
public record ServiceForwarding(
    Outcome outcome, List<ServiceEndpoint> endpoints, boolean masquerades) {
  /** Whether a connection is forwarded, or why not. */
  public enum Outcome {
    FORWARDED,
    NO_ENDPOINTS,
    NO_LOCAL_ENDPOINTS,
    SOURCE_NOT_ALLOWED
  }

  /** Where a connection comes from, as seen by the node that forwards it. */
  public enum Origin {
    POD,
    THIS_NODE,
    EXTERNAL
  }

  /**
   * Returns empty if the plan does not have the address and port.
   *
   * @param address empty for a node port
   */
  public static Optional<ServiceForwarding> of(
      ServicePlan plan, Optional<String> address, int port, Origin origin, String source) {
    return plan.frontends().stream()
        .filter(frontend -> frontend.address().equals(address) && frontend.port() == port)
        .findFirst()
        .map(frontend -> at(frontend, plan, origin, source));
  }

  private static ServiceForwarding at(
      Frontend frontend, ServicePlan plan, Origin origin, String source) {
    if (frontend.entryChain().isEmpty()) {
      return denied(
          frontend.denyAction().orElseThrow() == DenyAction.REJECT
              ? Outcome.NO_ENDPOINTS
              : Outcome.NO_LOCAL_ENDPOINTS);
    }
    return switch (frontend.entryChain().get()) {
      case INTERNAL ->
          new ServiceForwarding(Outcome.FORWARDED, plan.internal(), origin != Origin.POD);
      case EXTERNAL -> external(plan, origin);
      case FIREWALL ->
          plan.service().loadBalancer().sourceRanges().stream()
                  .anyMatch(cidr -> IpAddressParser.requireCidr(cidr).contains(source))
              ? external(plan, origin)
              : denied(Outcome.SOURCE_NOT_ALLOWED);
    };
  }

  private static ServiceForwarding external(ServicePlan plan, Origin origin) {
    boolean isLocal = plan.service().policy().externalLocal();
    if (!isLocal || origin != Origin.EXTERNAL) {
      return new ServiceForwarding(
          Outcome.FORWARDED, plan.cluster(), !isLocal || origin != Origin.POD);
    }
    return plan.local().isEmpty()
        ? denied(Outcome.NO_LOCAL_ENDPOINTS)
        : new ServiceForwarding(Outcome.FORWARDED, plan.local(), false);
  }

  private static ServiceForwarding denied(Outcome outcome) {
    return new ServiceForwarding(outcome, List.of(), false);
  }
}
