/** Mounts and unmounts file systems, for built-in volumes and CSI volumes. */
@org.jspecify.annotations.NullMarked
package kontiki.node.kubelet.mount;
