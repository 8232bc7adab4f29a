/** Liveness, readiness and startup probes, and the handlers of lifecycle hooks. */
@NullMarked
package kontiki.node.kubelet.probe;

import org.jspecify.annotations.NullMarked;
