/** Rolls out Deployments through ReplicaSets. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.deployment;
