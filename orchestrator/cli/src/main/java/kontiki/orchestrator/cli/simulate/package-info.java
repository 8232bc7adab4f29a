/**
 * {@code kontiki simulate}: simulated nodes that send heartbeats and report their pods as running,
 * for testing a control plane at a scale beyond the available hardware.
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.cli.simulate;
