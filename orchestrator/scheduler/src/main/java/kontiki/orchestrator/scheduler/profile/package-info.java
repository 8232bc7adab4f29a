/** Scheduler configuration: profiles with their plugins, weights and arguments. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.scheduler.profile;
