/** The links, routes and sysctls of this host's nodes. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.network;
