/** Pod workers: one thread per pod that syncs the pod to its desired state whenever it changes. */
@NullMarked
package kontiki.node.kubelet.pod;

import org.jspecify.annotations.NullMarked;
