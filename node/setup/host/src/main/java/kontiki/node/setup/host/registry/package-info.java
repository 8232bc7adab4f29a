/**
 * Image registry settings (mirrors, insecure registries, private CAs, credentials and HTTP
 * proxies), their storage, and their distribution to every host of a cluster.
 */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.registry;
