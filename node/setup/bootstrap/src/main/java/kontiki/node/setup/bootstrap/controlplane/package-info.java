/**
 * Highly available control planes: etcd membership changes, sharing of CAs and keys, and failover
 * when an API server is down.
 */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.bootstrap.controlplane;
