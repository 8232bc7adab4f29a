/** Enforces NetworkPolicies for traffic to and from this node's pods. */
@org.jspecify.annotations.NullMarked
package kontiki.node.proxy.policy;
