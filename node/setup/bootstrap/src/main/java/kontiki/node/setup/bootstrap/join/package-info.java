/**
 * Joining nodes to a cluster: token-based discovery, verification of the cluster's CA, and
 * certificate requests. Uses kubeadm's terms and objects where they exist.
 */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.bootstrap.join;
