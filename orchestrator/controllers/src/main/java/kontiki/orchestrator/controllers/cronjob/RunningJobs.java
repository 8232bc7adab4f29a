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
import kontiki.orchestrator.controllers.cronjob.CronJobPlan.Notice;
import kontiki.orchestrator.controllers.job.JobConditions;

/** A CronJob's status recomputed from its Jobs, with events for what changed. Pure. */
record RunningJobs(CronJobStatus status, List<Notice> notices) {
  static RunningJobs of(CronJob cronJob, List<Job> jobs) {
    CronJobStatus old = cronJob.getStatus() == null ? new CronJobStatus() : cronJob.getStatus();
    Map<String, ObjectReference> active = new LinkedHashMap<>();
    old.getActive().forEach(reference -> active.put(reference.getUid(), reference));
    Map<String, ObjectReference> missing = new LinkedHashMap<>(active);
    List<Notice> notices = new ArrayList<>();
    Optional<Instant> success = Timestamps.parse(old.getLastSuccessfulTime());
    Optional<Instant> known = Timestamps.parse(old.getLastScheduleTime());
    Optional<Instant> scheduled = known;
    for (Job job : jobs) {
      String uid = job.getMetadata().getUid();
      String name = job.getMetadata().getName();
      missing.remove(uid);
      scheduled = later(scheduled, ScheduledJobs.time(job));
      var end = JobConditions.end(job);
      if (end.isPresent()) {
        if (active.remove(uid) != null) {
          String how = "Saw completed job: %s, condition: %s".formatted(name, end.get().getType());
          notices.add(new Notice(false, "SawCompletedJob", how));
        }
        success = later(success, Timestamps.parse(job.getStatus().getCompletionTime()));
      } else if (!active.containsKey(uid)) {
        Optional<Instant> time = ScheduledJobs.time(job);
        if (time.filter(t -> known.isEmpty() || t.isAfter(known.get())).isPresent()) {
          // The Job was created, but the status update after it failed.
          active.put(uid, ScheduledJobs.reference(job));
        } else if (time.isEmpty() && !ScheduledJobs.isManual(job)) {
          String what = "Saw a job that the controller did not create or forgot: " + name;
          notices.add(new Notice(true, "UnexpectedJob", what));
        }
      }
    }
    for (ObjectReference gone : missing.values()) {
      active.remove(gone.getUid());
      notices.add(new Notice(false, "MissingJob", "Active job went missing: " + gone.getName()));
    }
    CronJobStatus status =
        new CronJobStatusBuilder(old)
            .withActive(List.copyOf(active.values()))
            .withLastSuccessfulTime(success.map(Timestamps::format).orElse(null))
            .withLastScheduleTime(scheduled.map(Timestamps::format).orElse(null))
            .build();
    return new RunningJobs(status, notices);
  }

  private static Optional<Instant> later(Optional<Instant> one, Optional<Instant> other) {
    return one.isEmpty() || (other.isPresent() && other.get().isAfter(one.get())) ? other : one;
  }
}
