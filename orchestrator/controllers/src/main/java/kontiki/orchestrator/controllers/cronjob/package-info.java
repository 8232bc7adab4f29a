/** Creates the Jobs of CronJobs on schedule. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.cronjob;
