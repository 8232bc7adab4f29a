package kontiki.node.proxy.policy;

/**
 * The node that enforces policies, in one IP family.
 *
 * @param range its pod CIDR
 * @param dnsAddress the address on which it serves DNS; empty if it serves none
 */
public record PolicyNode(
    String name, String range, String dnsAddress, PolicyRules.Where where, PolicyScope scope) {}
