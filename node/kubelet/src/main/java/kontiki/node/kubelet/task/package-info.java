/** Runs the kubelet's periodic background tasks. */
@org.jspecify.annotations.NullMarked
package kontiki.node.kubelet.task;
