/** Checks that a cluster can run on this host. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.preflight;
