package kontiki.orchestrator.controllers.cronjob;

import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.cronjob.CronJobPlan.Notice;

/**
 * Decides whether a CronJob starts a Job now. If several scheduled times were missed, only the most
 * recent one runs. Pure.
 *
 * @param again the time until the next scheduled run
 */
record NextStart(Optional<Job> start, List<Notice> notices, Optional<Duration> again) {
  private static final int MANY = 100;

  /** Go's RFC1123Z. */
  private static final DateTimeFormatter MAIL =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** Computes the decision. The status must be up to date. */
  static NextStart decide(CronJob cronJob, CronJobStatus status, Instant now) {
    CronJobSpec spec = cronJob.getSpec();
    boolean ending = cronJob.getMetadata().getDeletionTimestamp() != null;
    Optional<Notice> problem = Timetable.problem(spec);
    if (ending || problem.isPresent() || Boolean.TRUE.equals(spec.getSuspend())) {
      List<Notice> notices = ending ? List.of() : problem.stream().toList();
      return new NextStart(Optional.empty(), notices, Optional.empty());
    }
    Timetable times = Timetable.of(spec);
    Instant last =
        Timestamps.parse(status.getLastScheduleTime())
            .or(() -> Timestamps.parse(cronJob.getMetadata().getCreationTimestamp()))
            .orElse(now);
    List<Notice> notices = new ArrayList<>();
    Optional<Instant> due = times.latest(last, now);
    if (due.isPresent()) {
      Optional<Notice> obstacle = obstacle(spec, status, due.get(), now);
      obstacle.ifPresent(notices::add);
      due = obstacle.isPresent() ? Optional.empty() : due;
    }
    if (due.isPresent() && times.hasMore(MANY, notBefore(spec, last, now), now)) {
      notices.add(
          new Notice(
              true,
              "TooManyMissedTimes",
              "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check"
                  + " clock skew"));
    }
    Optional<Instant> next = times.next(now);
    if (next.isEmpty()) {
      notices.add(
          new Notice(
              true,
              "InvalidSchedule",
              "invalid schedule: \"" + spec.getSchedule() + "\" : it matches no date"));
    }
    return new NextStart(
        due.map(time -> ScheduledJobs.make(cronJob, time, times.zone())),
        notices,
        next.map(time -> Duration.between(now, time)));
  }

  private static Instant notBefore(CronJobSpec spec, Instant last, Instant now) {
    Long deadline = spec.getStartingDeadlineSeconds();
    Instant first = deadline == null ? last : Timestamps.plusSeconds(now, -deadline);
    return first.isAfter(last) ? first : last;
  }

  /** Returns why a due Job must not be started, if there is a reason. */
  private static Optional<Notice> obstacle(
      CronJobSpec spec, CronJobStatus status, Instant due, Instant now) {
    Long deadline = spec.getStartingDeadlineSeconds();
    if (deadline != null && Timestamps.plusSeconds(due, deadline).isBefore(now)) {
      String text = "Missed scheduled time to start a job: " + MAIL.format(due);
      return Optional.of(new Notice(true, "MissSchedule", text));
    }
    if ("Forbid".equals(spec.getConcurrencyPolicy()) && !status.getActive().isEmpty()) {
      return Optional.of(
          new Notice(
              false,
              "JobAlreadyActive",
              "Not starting job because prior execution is running and concurrency policy is"
                  + " Forbid"));
    }
    return Optional.empty();
  }
}
