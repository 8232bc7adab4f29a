/**
 * The filter and score plugins, one class per plugin of the Kubernetes scheduling framework. Pure.
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.scheduler.plugin;
