/** Computes how many pods each PodDisruptionBudget allows to be evicted. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.disruption;
