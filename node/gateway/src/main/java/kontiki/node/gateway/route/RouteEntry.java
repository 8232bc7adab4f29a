package kontiki.node.gateway.route;

/**
 * One entry of the route table.
 *
 * @param origin the source object, for the log: {@code Ingress default/web}
 * @param namespace the route gets requests only for hosts that {@link HostnameNamespaceOwners}
 *     allows this namespace to use; empty to skip that check
 */
public record RouteEntry(
    String origin,
    String namespace,
    HostPattern host,
    RouteMatch condition,
    RouteAction action,
    RoutePolicy policy) {
  /** Creates a route without a namespace. */
  public RouteEntry(
      String origin,
      HostPattern host,
      RouteMatch condition,
      RouteAction action,
      RoutePolicy policy) {
    this(origin, "", host, condition, action, policy);
  }

  /** Creates a route without a namespace or a policy. */
  public RouteEntry(String origin, HostPattern host, RouteMatch condition, RouteAction action) {
    this(origin, host, condition, action, RoutePolicy.NONE);
  }

  /** Returns whether the route refuses some or all clients. */
  public boolean isRestricted() {
    return action instanceof RouteAction.Reject
        || !policy.access().equals(RouteAccessRestrictions.OPEN);
  }
}
