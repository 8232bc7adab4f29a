/**
 * Simulated nodes that send heartbeats and report their pods as running, for the JUnit extension
 * and {@code kontiki simulate}.
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.cli.simulate;
