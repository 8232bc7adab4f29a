/** Running the cluster under its systemd unit. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.systemd;
