/** Resource usage of the node, its pods and their containers, and the endpoints that serve it. */
@NullMarked
package kontiki.node.kubelet.stats;

import org.jspecify.annotations.NullMarked;
