/**
 * Distributes CAs within a cluster: changes that {@code kontiki pki} makes on one control plane
 * reach the other control planes and the workers.
 */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.maintenance.carotation;
