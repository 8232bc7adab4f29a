/** Static pods and their mirror pods. */
@NullMarked
package kontiki.node.kubelet.manifest;

import org.jspecify.annotations.NullMarked;
