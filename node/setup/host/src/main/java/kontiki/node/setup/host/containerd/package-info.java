/** Configures each node's containerd, and provides the paths that add-ons expect. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.containerd;
