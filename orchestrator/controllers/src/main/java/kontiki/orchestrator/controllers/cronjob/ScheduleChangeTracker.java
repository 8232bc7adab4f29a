package kontiki.orchestrator.controllers.cronjob;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Timestamps;

/**
 * Knows when a CronJob's schedule or time zone was changed, because earlier times were never due.
 * Thread-safe.
 *
 * <p>Nothing is written to the CronJob, where tools would report it as drift. For a change that
 * this process did not see, the time in {@code managedFields} stands in, which may be that of a
 * later edit by the same client.
 */
final class ScheduleChangeTracker {
  /**
   * @param changed empty if the schedule has been the same since {@code firstSeen}, and {@code
   *     managedFields} have not been read
   * @param lastRun the {@code lastScheduleTime} at that point. A later run outdates the change.
   */
  private record Known(
      String schedule, Instant firstSeen, Optional<Instant> changed, String lastRun) {}

  private final ApiClient client;
  private final InstantSource clock;
  private final Map<String, Known> byUid = new ConcurrentHashMap<>();

  ScheduleChangeTracker(Informer<CronJob> informer, ApiClient client, InstantSource clock) {
    this.client = client;
    this.clock = clock;
    informer.handler(
        ResourceHandler.of(
            this::see,
            (_, cronJob) -> see(cronJob),
            cronJob -> byUid.remove(cronJob.getMetadata().getUid())));
  }

  private Known see(CronJob cronJob) {
    String schedule = cronJob.getSpec().getSchedule() + " " + cronJob.getSpec().getTimeZone();
    String lastRun =
        cronJob.getStatus() == null
            ? ""
            : Objects.toString(cronJob.getStatus().getLastScheduleTime(), "");
    Instant now = clock.instant();
    return byUid.compute(
        cronJob.getMetadata().getUid(),
        (_, known) -> {
          if (known == null || !known.schedule.equals(schedule)) {
            return new Known(schedule, now, Optional.ofNullable(known).map(_ -> now), lastRun);
          }
          return known.lastRun.equals(lastRun)
              ? known
              : new Known(schedule, known.firstSeen, Optional.of(Instant.MIN), lastRun);
        });
  }

  /** Returns whether the schedule was changed after a time at which it would have been due. */
  boolean hasChangedAfter(CronJob cronJob, Instant due) {
    Known known = see(cronJob);
    if (!due.isBefore(known.firstSeen)) {
      return false;
    }
    Instant changed = known.changed.orElseGet(() -> lastEdit(cronJob, known.firstSeen));
    byUid.replace(
        cronJob.getMetadata().getUid(),
        known,
        new Known(known.schedule, known.firstSeen, Optional.of(changed), known.lastRun));
    return due.isBefore(changed);
  }

  /** The typed client drops {@code managedFields}, so this reads the JSON. */
  private Instant lastEdit(CronJob cronJob, Instant firstSeen) {
    ObjectMeta meta = cronJob.getMetadata();
    if (Objects.equals(meta.getGeneration(), 1L)) {
      return Instant.MIN;
    }
    String path =
        "/apis/batch/v1/namespaces/%s/cronjobs/%s".formatted(meta.getNamespace(), meta.getName());
    return Json.tree(client.get(path))
        .at("/metadata/managedFields")
        .valueStream()
        .filter(entry ->
            Stream.of("f:schedule", "f:timeZone").anyMatch(entry.at("/fieldsV1/f:spec")::has))
        .flatMap(entry -> Timestamps.parse(entry.path("time").asString()).stream())
        .filter(time -> !time.isAfter(firstSeen))
        .max(Comparator.naturalOrder())
        .orElse(Instant.MIN);
  }
}
