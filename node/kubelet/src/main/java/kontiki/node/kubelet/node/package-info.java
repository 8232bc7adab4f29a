/** The Node object: registration, status and lease. */
@NullMarked
package kontiki.node.kubelet.node;

import org.jspecify.annotations.NullMarked;
