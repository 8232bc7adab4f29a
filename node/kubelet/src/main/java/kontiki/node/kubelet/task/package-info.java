/** Periodic background tasks, and the locks that serialize operations on one object. */
@org.jspecify.annotations.NullMarked
package kontiki.node.kubelet.task;
