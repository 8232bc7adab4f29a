/**
 * Manages the images and the containerd of each node on this host: archive loading, built-in images
 * and containerd's configuration.
 */
@org.jspecify.annotations.NullMarked
package kontiki.node.host.images;
