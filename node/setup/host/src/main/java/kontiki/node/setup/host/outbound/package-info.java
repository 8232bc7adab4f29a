/** Outbound access for the nodes of {@code up}: NAT, routes and DNS through the host. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.outbound;
