/** The node agent, which runs the pods bound to its node and reports their status. */
@NullMarked
package kontiki.node.kubelet;

import org.jspecify.annotations.NullMarked;
