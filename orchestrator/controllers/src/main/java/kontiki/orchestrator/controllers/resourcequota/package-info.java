/** Keeps the status of ResourceQuotas up to date. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.resourcequota;
