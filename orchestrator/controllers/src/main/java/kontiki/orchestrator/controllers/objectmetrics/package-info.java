/** The kube-state-metrics series, rendered from the informer caches. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.objectmetrics;
