/** Monitors node health, taints unhealthy nodes and evicts their pods. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.nodelifecycle;
