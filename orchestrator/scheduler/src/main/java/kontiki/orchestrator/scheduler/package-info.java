/** The scheduler, which selects a node for each pending pod and binds the pod to it. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.scheduler;
