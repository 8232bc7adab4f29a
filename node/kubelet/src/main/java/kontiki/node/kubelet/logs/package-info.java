/** The container logs of the node: rotation, the archive, reading and search. */
@NullMarked
package kontiki.node.kubelet.logs;

import org.jspecify.annotations.NullMarked;
