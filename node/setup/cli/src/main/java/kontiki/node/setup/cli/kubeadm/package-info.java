/** Translates kubeadm configuration files into Kontiki's flags, and validates component flags. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.kubeadm;
