package kontiki.orchestrator.controllers.cronjob;

import io.fabric8.kubernetes.api.model.batch.v1.CronJobSpec;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import kontiki.orchestrator.api.value.CronSchedule;
import kontiki.orchestrator.controllers.PendingEvent;

/** A cron schedule with its time zone, which defaults to UTC. */
record ZonedCronSchedule(CronSchedule schedule, ZoneId zone) {
  /** Returns a warning if the time zone or schedule is invalid. No Job starts until it is fixed. */
  static Optional<PendingEvent> validate(CronJobSpec spec) {
    String name = spec.getTimeZone();
    if (name != null && CronSchedule.zone(name).isEmpty()) {
      String error = CronSchedule.zoneProblem(name);
      return Optional.of(
          PendingEvent.warning(
              "UnknownTimeZone", "invalid timeZone: \"%s\": %s".formatted(name, error)));
    }
    return Optional.ofNullable(CronSchedule.problem(spec.getSchedule()))
        .map(problem -> "unparseable schedule: \"%s\" : %s".formatted(spec.getSchedule(), problem))
        .map(text -> PendingEvent.warning("UnparseableSchedule", text));
  }

  /** Parses a spec that has passed validation. */
  static ZonedCronSchedule of(CronJobSpec spec) {
    String name = spec.getTimeZone();
    return new ZonedCronSchedule(
        CronSchedule.parse(spec.getSchedule()),
        name == null ? ZoneOffset.UTC : CronSchedule.zone(name).orElseThrow());
  }

  Optional<Instant> next(Instant after) {
    return schedule.next(after, zone);
  }

  Optional<Instant> latest(Instant after, Instant until) {
    return schedule.latest(after, until, zone);
  }

  /** Returns whether more than {@code count} scheduled times fall in the interval. */
  boolean hasMoreRunsThan(int count, Instant after, Instant until) {
    Optional<Instant> time = next(after);
    for (int i = 0; i < count; i++) {
      time = time.filter(t -> !t.isAfter(until)).flatMap(this::next);
    }
    return time.filter(t -> !t.isAfter(until)).isPresent();
  }
}
