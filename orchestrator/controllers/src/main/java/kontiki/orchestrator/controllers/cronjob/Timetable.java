package kontiki.orchestrator.controllers.cronjob;

import io.fabric8.kubernetes.api.model.batch.v1.CronJobSpec;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import kontiki.orchestrator.api.value.CronSchedule;
import kontiki.orchestrator.controllers.cronjob.CronJobPlan.Notice;

/** A cron schedule with its time zone, which defaults to UTC. */
record Timetable(CronSchedule schedule, ZoneId zone) {
  /** Returns a warning if the time zone or schedule is invalid. No Job starts until it is fixed. */
  static Optional<Notice> problem(CronJobSpec spec) {
    String name = spec.getTimeZone();
    String wrong = name == null ? null : CronSchedule.zoneProblem(name);
    if (wrong != null) {
      return Optional.of(
          new Notice(
              true, "UnknownTimeZone", "invalid timeZone: \"%s\": %s".formatted(name, wrong)));
    }
    return Optional.ofNullable(CronSchedule.problem(spec.getSchedule()))
        .map(problem -> "unparseable schedule: \"%s\" : %s".formatted(spec.getSchedule(), problem))
        .map(text -> new Notice(true, "UnparseableSchedule", text));
  }

  /** Parses a spec that has passed validation. */
  static Timetable of(CronJobSpec spec) {
    String name = spec.getTimeZone();
    return new Timetable(
        CronSchedule.parse(spec.getSchedule()), name == null ? ZoneOffset.UTC : ZoneId.of(name));
  }

  Optional<Instant> next(Instant after) {
    return schedule.next(after, zone);
  }

  Optional<Instant> latest(Instant after, Instant until) {
    return schedule.latest(after, until, zone);
  }

  /** Returns whether more than {@code count} scheduled times fall in the interval. */
  boolean hasMore(int than, Instant after, Instant until) {
    Optional<Instant> time = next(after);
    for (int i = 0; i < than; i++) {
      time = time.filter(t -> !t.isAfter(until)).flatMap(this::next);
    }
    return time.filter(t -> !t.isAfter(until)).isPresent();
  }
}
