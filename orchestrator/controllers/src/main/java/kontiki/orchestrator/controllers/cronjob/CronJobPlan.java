package kontiki.orchestrator.controllers.cronjob;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.controllers.PendingEvent;

/**
 * The next actions for one CronJob, in order: delete replaced Jobs, start a Job, update the status,
 * delete old Jobs. Pure: the same input gives the same plan.
 *
 * @param status the new status, excluding the Job to start
 * @param start the Job to start, if any
 * @param replace running Jobs that the new one replaces
 * @param expired finished Jobs beyond the history limits
 * @param requeueAfter the time until the next scheduled run
 */
record CronJobPlan(
    CronJobStatus status,
    Optional<Job> start,
    List<Job> replace,
    List<Job> expired,
    List<PendingEvent> events,
    Optional<Duration> requeueAfter) {

  /** Computes the plan from all Jobs that the CronJob controls. */
  static CronJobPlan decide(
      CronJob cronJob, List<Job> jobs, Predicate<Instant> predatesSchedule, Instant now) {
    CronJobStatusUpdate running = CronJobStatusUpdate.of(cronJob, jobs);
    CronJobStartDecision next =
        CronJobStartDecision.decide(cronJob, running.status(), predatesSchedule, now);
    List<String> active =
        running.status().getActive().stream().map(ObjectReference::getUid).toList();
    boolean replaces =
        next.start().isPresent() && "Replace".equals(cronJob.getSpec().getConcurrencyPolicy());
    List<Job> replace =
        replaces
            ? jobs.stream().filter(job -> active.contains(job.getMetadata().getUid())).toList()
            : List.of();
    List<PendingEvent> events = new ArrayList<>(running.events());
    events.addAll(next.events());
    return new CronJobPlan(
        running.status(),
        next.start(),
        replace,
        JobHistoryLimits.surplus(cronJob, jobs),
        events,
        next.requeueAfter());
  }
}
