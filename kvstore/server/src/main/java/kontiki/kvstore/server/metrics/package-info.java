/** A member's Prometheus metrics, under etcd's names. See docs/etcd/metrics.md. */
@org.jspecify.annotations.NullMarked
package kontiki.kvstore.server.metrics;
