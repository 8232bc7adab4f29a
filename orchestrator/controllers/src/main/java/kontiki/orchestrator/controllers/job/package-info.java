/** Runs Jobs to completion, and deletes finished Jobs after their TTL. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.job;
