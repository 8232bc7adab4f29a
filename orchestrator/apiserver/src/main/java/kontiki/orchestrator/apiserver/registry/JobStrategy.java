package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;

/** The strategy for Jobs. Unless manualSelector is set, a Job selects its pods by its UID. */
final class JobStrategy implements ResourceStrategy {
  private static final List<String> UID_LABELS =
      List.of("controller-uid", "batch.kubernetes.io/controller-uid");
  private static final List<String> NAME_LABELS =
      List.of("job-name", "batch.kubernetes.io/job-name");

  @Override
  public boolean hasGeneration() {
    return true;
  }

  @Override
  public boolean orphansByDefault() {
    return true;
  }

  @Override
  public void prepareForCreate(JsonObject job, Instant now) {
    JsonObject spec = job.ensureObject("spec");
    if (spec.bool("manualSelector")) {
      return;
    }
    JsonObject labels =
        spec.ensureObject("template").ensureObject("metadata").ensureObject("labels");
    String uid = ObjectMetadataAccessor.uid(job);
    UID_LABELS.forEach(label -> putIfAbsent(labels, label, uid));
    NAME_LABELS.forEach(label -> putIfAbsent(labels, label, ObjectMetadataAccessor.name(job)));
    if (!spec.has("selector")) {
      spec.put("selector", selector(uid));
    }
  }

  private static void putIfAbsent(JsonObject labels, String label, String value) {
    if (!labels.has(label)) {
      labels.put(label, value);
    }
  }

  private static JsonObject selector(String uid) {
    return JsonObject.of("matchLabels", JsonObject.of("batch.kubernetes.io/controller-uid", uid));
  }

  /** Rejects a Job copied with another Job's labels, since it would adopt that Job's pods. */
  @Override
  public List<FieldError> validate(JsonObject job) {
    JsonObject spec = job.ensureObject("spec");
    if (spec.bool("manualSelector")) {
      return List.of();
    }
    List<FieldError> errors = new ArrayList<>();
    JsonObject labels =
        spec.ensureObject("template").ensureObject("metadata").ensureObject("labels");
    String uid = ObjectMetadataAccessor.uid(job);
    UID_LABELS.forEach(label -> check(labels, label, uid, errors));
    NAME_LABELS.forEach(label -> check(labels, label, ObjectMetadataAccessor.name(job), errors));
    if (!selector(uid).equals(spec.get("selector"))) {
      errors.add(
          FieldError.invalid(
              "spec.selector", spec.get("selector"), "`selector` not auto-generated"));
    }
    return errors;
  }

  private static void check(
      JsonObject labels, String label, String expected, List<FieldError> errors) {
    if (!expected.equals(labels.string(label))) {
      errors.add(
          FieldError.invalid(
              "spec.template.metadata.labels[" + label + "]",
              labels,
              "must be '" + expected + "'"));
    }
  }
}
