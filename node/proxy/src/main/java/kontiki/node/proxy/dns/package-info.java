/** Cluster DNS: resolves Service and pod names on the node where the query originates. */
@org.jspecify.annotations.NullMarked
package kontiki.node.proxy.dns;
