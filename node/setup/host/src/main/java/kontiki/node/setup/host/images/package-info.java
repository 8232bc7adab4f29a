/** Loads image archives and the built-in images into the nodes of this host. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.images;
