/** Registers device plugins, and allocates their devices to containers. */
@NullMarked
package kontiki.node.kubelet.device;

import org.jspecify.annotations.NullMarked;
