/** Immutable views of nodes, pods and their resource requests, used for scheduling. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.scheduler.model;
