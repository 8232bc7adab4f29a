/**
 * Pure functions that compute a pod's next actions and status from its spec and its runtime state.
 * They use no clock, files or sockets.
 */
@NullMarked
package kontiki.node.kubelet.plan;

import org.jspecify.annotations.NullMarked;
