/** What the volumes and everything else use of a node's disks. */
@NullMarked
package kontiki.node.kubelet.usage;

import org.jspecify.annotations.NullMarked;
