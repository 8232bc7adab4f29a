/** Instrumentation primitives: histograms, the Prometheus text format and request traces. */
@org.jspecify.annotations.NullMarked
package kontiki.kvstore.server.telemetry;
