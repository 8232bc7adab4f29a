/** A node's part in moving a volume of the default StorageClass to another node. */
@NullMarked
package kontiki.node.kubelet.move;

import org.jspecify.annotations.NullMarked;
