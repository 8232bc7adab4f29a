/** The commands with the interface of kubeadm: init, join, reset, token and config. */
@org.jspecify.annotations.NullMarked
package kontiki.node.host.kubeadm;
