package kontiki.orchestrator.controllers.cronjob;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.PendingEvent;
import kontiki.orchestrator.controllers.job.JobConditions;

/** A CronJob's status recomputed from its Jobs, with events for what changed. Pure. */
record CronJobStatusUpdate(CronJobStatus status, List<PendingEvent> events) {
  static CronJobStatusUpdate of(CronJob cronJob, List<Job> jobs) {
    CronJobStatus old = cronJob.getStatus() == null ? new CronJobStatus() : cronJob.getStatus();
    Map<String, ObjectReference> active = new LinkedHashMap<>();
    old.getActive().forEach(reference -> active.put(reference.getUid(), reference));
    Map<String, ObjectReference> missing = new LinkedHashMap<>(active);
    List<PendingEvent> events = new ArrayList<>();
    Optional<Instant> success = Timestamps.parse(old.getLastSuccessfulTime());
    Optional<Instant> lastScheduled = Timestamps.parse(old.getLastScheduleTime());
    Optional<Instant> scheduled = lastScheduled;
    for (Job job : jobs) {
      String uid = job.getMetadata().getUid();
      String name = job.getMetadata().getName();
      missing.remove(uid);
      scheduled = later(scheduled, ScheduledJobs.scheduledTime(job));
      var end = JobConditions.finishedCondition(job);
      if (end.isPresent()) {
        if (active.remove(uid) != null) {
          String message =
              "Saw completed job: %s, condition: %s".formatted(name, end.get().getType());
          events.add(PendingEvent.normal("SawCompletedJob", message));
        }
        success = later(success, Timestamps.parse(job.getStatus().getCompletionTime()));
      } else if (!active.containsKey(uid)) {
        Optional<Instant> time = ScheduledJobs.scheduledTime(job);
        if (time.filter(t -> lastScheduled.isEmpty() || t.isAfter(lastScheduled.get()))
            .isPresent()) {
          // The Job was created, but the status update after it failed.
          active.put(uid, ScheduledJobs.reference(job));
        } else if (time.isEmpty() && !ScheduledJobs.isManual(job)) {
          String message = "Saw a job that the controller did not create or forgot: " + name;
          events.add(PendingEvent.warning("UnexpectedJob", message));
        }
      }
    }
    for (ObjectReference gone : missing.values()) {
      active.remove(gone.getUid());
      events.add(PendingEvent.normal("MissingJob", "Active job went missing: " + gone.getName()));
    }
    CronJobStatus status =
        new CronJobStatusBuilder(old)
            .withActive(List.copyOf(active.values()))
            .withLastSuccessfulTime(success.map(Timestamps::format).orElse(null))
            .withLastScheduleTime(scheduled.map(Timestamps::format).orElse(null))
            .build();
    return new CronJobStatusUpdate(status, events);
  }

  private static Optional<Instant> later(Optional<Instant> one, Optional<Instant> other) {
    return one.isEmpty() || (other.isPresent() && other.get().isAfter(one.get())) ? other : one;
  }
}
