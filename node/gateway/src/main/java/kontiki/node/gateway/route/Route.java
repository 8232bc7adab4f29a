package kontiki.node.gateway.route;

/**
 * One entry of the route table.
 *
 * @param origin the source object, for the log: {@code Ingress default/web}
 * @param namespace the route gets requests only for hosts that {@link HostOwners} allows this
 *     namespace to use; empty to skip that check
 */
public record Route(
    String origin,
    String namespace,
    HostPattern host,
    Condition condition,
    Action action,
    Policy policy) {
  /** Creates a route without a namespace. */
  public Route(String origin, HostPattern host, Condition condition, Action action, Policy policy) {
    this(origin, "", host, condition, action, policy);
  }

  /** Creates a route without a namespace or a policy. */
  public Route(String origin, HostPattern host, Condition condition, Action action) {
    this(origin, host, condition, action, Policy.NONE);
  }

  boolean isRestricted() {
    return action instanceof Action.Refuse || !policy.access().equals(Access.OPEN);
  }
}
