/**
 * The images and the containerd of each node on this machine: loading archives, the built-in
 * images, and containerd's configuration.
 */
@org.jspecify.annotations.NullMarked
package kontiki.node.host.images;
