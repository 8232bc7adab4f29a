/** The filter and score plugins, one class per Kubernetes scheduling framework plugin. Pure. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.scheduler.plugin;
