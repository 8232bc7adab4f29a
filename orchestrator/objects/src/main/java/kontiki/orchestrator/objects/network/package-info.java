/**
 * What NetworkPolicies mean, and the addresses and protocols that they name. The proxy builds its
 * rules from these classes, and {@code ctl reach} and {@code ctl problems} evaluate them. Pure.
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.objects.network;
