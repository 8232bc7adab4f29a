/** Converts the data, keys and flags of a kubeadm control plane into a Kontiki data directory. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.migrate;
