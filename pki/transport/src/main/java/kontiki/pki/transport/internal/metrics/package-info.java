/** The {@code /metrics} pages of the datastore, the API server and the kubelet. */
@org.jspecify.annotations.NullMarked
package kontiki.pki.transport.internal.metrics;
