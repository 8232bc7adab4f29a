package kontiki.node.proxy.policy;

/** The node that enforces policies, in one IP family. Its DNS address is empty if it has none. */
public record PolicyNode(
    String name,
    String podCidr,
    String dnsAddress,
    PolicyTableBuilder.FilterHook hook,
    PolicyEnforcementScope scope) {}
