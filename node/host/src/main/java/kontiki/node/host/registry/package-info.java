/**
 * How nodes reach image registries: mirrors, insecure registries, private CAs, credentials and HTTP
 * proxies, where they are stored, and how they get to every machine of a cluster.
 */
@org.jspecify.annotations.NullMarked
package kontiki.node.host.registry;
