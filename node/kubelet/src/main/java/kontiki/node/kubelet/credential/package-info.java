/** Plugins that provide registry credentials (docs: "Kubelet credential provider"). */
@NullMarked
package kontiki.node.kubelet.credential;

import org.jspecify.annotations.NullMarked;
