/** Graceful node shutdown (docs: "Node Shutdowns"). */
@NullMarked
package kontiki.node.kubelet.shutdown;

import org.jspecify.annotations.NullMarked;
