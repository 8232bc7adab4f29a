package kontiki.node.proxy.policy;

/**
 * The node that enforces policies, in one IP family.
 *
 * @param podCidr its pod CIDR
 * @param dnsAddress the address on which it serves DNS; empty if it serves none
 */
public record PolicyNode(
    String name,
    String podCidr,
    String dnsAddress,
    PolicyTableBuilder.FilterHook hook,
    PolicyEnforcementScope scope) {}
