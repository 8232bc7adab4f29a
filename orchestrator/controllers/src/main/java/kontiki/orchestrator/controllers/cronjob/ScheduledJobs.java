package kontiki.orchestrator.controllers.cronjob;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.LabelSelectors;

/** Builds a CronJob's Jobs, named after their scheduled time so that no time runs twice. Pure. */
final class ScheduledJobs {
  private static final String SCHEDULED_TIMESTAMP =
      "batch.kubernetes.io/cronjob-scheduled-timestamp";
  private static final String INSTANTIATE = "cronjob.kubernetes.io/instantiate";
  private static final int SECONDS_PER_MINUTE = 60;

  private ScheduledJobs() {}

  static String name(CronJob owner, Instant time) {
    return owner.getMetadata().getName() + "-" + time.getEpochSecond() / SECONDS_PER_MINUTE;
  }

  static Job build(CronJob owner, Instant time, ZoneId zone) {
    var template = owner.getSpec().getJobTemplate();
    ObjectMeta meta = template.getMetadata();
    Map<String, String> annotations = new LinkedHashMap<>(annotations(meta));
    annotations.put(
        SCHEDULED_TIMESTAMP, DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time.atZone(zone)));
    return new JobBuilder()
        .withNewMetadata()
        .withName(name(owner, time))
        .withNamespace(owner.getMetadata().getNamespace())
        .withLabels(LabelSelectors.labels(meta))
        .withAnnotations(annotations)
        .withOwnerReferences(Owners.controller(owner))
        .endMetadata()
        .withSpec(Json.copy(template.getSpec(), JobSpec.class))
        .build();
  }

  /** Returns the Job's scheduled time; empty if the Job was not created by the schedule. */
  static Optional<Instant> scheduledTime(Job job) {
    return Timestamps.parse(annotations(job).get(SCHEDULED_TIMESTAMP));
  }

  /** Returns whether the Job was created manually, as by {@code kubectl create job --from}. */
  static boolean isManual(Job job) {
    return "manual".equals(annotations(job).get(INSTANTIATE));
  }

  static ObjectReference reference(Job job) {
    return new ObjectReferenceBuilder()
        .withApiVersion("batch/v1")
        .withKind("Job")
        .withNamespace(job.getMetadata().getNamespace())
        .withName(job.getMetadata().getName())
        .withUid(job.getMetadata().getUid())
        .withResourceVersion(job.getMetadata().getResourceVersion())
        .build();
  }
}
