/** Kubelet settings from KubeletConfiguration files and the corresponding flags. */
@NullMarked
package kontiki.node.kubelet.settings;

import org.jspecify.annotations.NullMarked;
