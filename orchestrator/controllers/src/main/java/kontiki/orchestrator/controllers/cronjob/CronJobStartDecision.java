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
import java.util.function.Predicate;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.PendingEvent;

/**
 * Decides whether a CronJob starts a Job now. If several scheduled times were missed, only the most
 * recent one runs. Pure.
 *
 * @param requeueAfter the time until the next scheduled run
 */
record CronJobStartDecision(
    Optional<Job> start, List<PendingEvent> events, Optional<Duration> requeueAfter) {
  private static final int MAX_MISSED_SCHEDULES = 100;
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  /** Go's RFC1123Z. */
  private static final DateTimeFormatter RFC1123Z =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /**
   * Computes the decision. The status must be up to date.
   *
   * @param predatesSchedule whether a time lies before the last change of the schedule
   */
  static CronJobStartDecision decide(
      CronJob cronJob, CronJobStatus status, Predicate<Instant> predatesSchedule, Instant now) {
    CronJobSpec spec = cronJob.getSpec();
    boolean deleting = cronJob.isMarkedForDeletion();
    Optional<PendingEvent> problem = ZonedCronSchedule.validate(spec);
    if (deleting || problem.isPresent() || Boolean.TRUE.equals(spec.getSuspend())) {
      List<PendingEvent> events = deleting ? List.of() : problem.stream().toList();
      return new CronJobStartDecision(Optional.empty(), events, Optional.empty());
    }
    ZonedCronSchedule schedule = ZonedCronSchedule.of(spec);
    Instant last =
        Timestamps.parse(status.getLastScheduleTime())
            .or(() -> Timestamps.parse(cronJob.getMetadata().getCreationTimestamp()))
            .orElse(now);
    List<PendingEvent> events = new ArrayList<>();
    if (last.isAfter(now.plus(MAX_CLOCK_SKEW))) {
      events.add(
          PendingEvent.warning(
              "ClockSetBack",
              "No job starts until "
                  + RFC1123Z.format(last)
                  + ", when this CronJob was created or last scheduled. If the clock is right,"
                  + " recreate the CronJob"));
    }
    Optional<Instant> due = schedule.latest(last, now).filter(predatesSchedule.negate());
    if (due.isPresent()
        && schedule.hasMoreRunsThan(MAX_MISSED_SCHEDULES, notBefore(spec, last, now), now)) {
      events.add(
          PendingEvent.warning(
              "TooManyMissedTimes",
              "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check"
                  + " clock skew"));
    }
    if (due.isPresent()) {
      Optional<PendingEvent> skipReason = skipReason(spec, status, due.get(), now);
      skipReason.ifPresent(events::add);
      due = skipReason.isPresent() ? Optional.empty() : due;
    }
    Optional<Instant> next = schedule.next(now);
    if (next.isEmpty()) {
      events.add(
          PendingEvent.warning(
              "InvalidSchedule",
              "invalid schedule: \"" + spec.getSchedule() + "\" : it matches no date"));
    }
    return new CronJobStartDecision(
        due.map(time -> ScheduledJobs.build(cronJob, time, schedule.zone())),
        events,
        next.map(time -> Duration.between(now, time)));
  }

  private static Instant notBefore(CronJobSpec spec, Instant last, Instant now) {
    Long deadline = spec.getStartingDeadlineSeconds();
    Instant first = deadline == null ? last : Timestamps.plusSeconds(now, -deadline);
    return first.isAfter(last) ? first : last;
  }

  /** Returns why a due Job must not be started, if there is a reason. */
  private static Optional<PendingEvent> skipReason(
      CronJobSpec spec, CronJobStatus status, Instant due, Instant now) {
    Long deadline = spec.getStartingDeadlineSeconds();
    if (deadline != null && Timestamps.plusSeconds(due, deadline).isBefore(now)) {
      String text = "Missed scheduled time to start a job: " + RFC1123Z.format(due);
      return Optional.of(PendingEvent.warning("MissSchedule", text));
    }
    if ("Forbid".equals(spec.getConcurrencyPolicy()) && !status.getActive().isEmpty()) {
      return Optional.of(
          PendingEvent.normal(
              "JobAlreadyActive",
              "Not starting job because prior execution is running and concurrency policy is"
                  + " Forbid"));
    }
    return Optional.empty();
  }
}
