/** CSI volumes, from drivers that register on the node and from the built-in node disk driver. */
@NullMarked
package kontiki.node.kubelet.csi;

import org.jspecify.annotations.NullMarked;
