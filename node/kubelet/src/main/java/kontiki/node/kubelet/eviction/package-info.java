/**
 * Node-pressure eviction (docs: "Node-pressure Eviction"). When memory, disk or PIDs run low, the
 * kubelet sets a node condition, reclaims unused resources and evicts pods.
 */
@NullMarked
package kontiki.node.kubelet.eviction;

import org.jspecify.annotations.NullMarked;
