/**
 * {@code kontiki ctl bench}: API server benchmarks. Closed-loop clients send requests on virtual
 * threads; watch events are read on the connection threads.
 */
@org.jspecify.annotations.NullMarked
package kontiki.bench.api;
