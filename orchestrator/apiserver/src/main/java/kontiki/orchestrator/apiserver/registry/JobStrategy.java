package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.Validation;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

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
    // Kubernetes copies labels that are all generated after validation, so an invalid name is not
    // reported for them again.
    boolean copyLabels =
        !labels.isEmpty() || Names.labelValue(ObjectMetadataAccessor.name(job)).isEmpty();
    String uid = ObjectMetadataAccessor.uid(job);
    UID_LABELS.forEach(label -> putIfAbsent(labels, label, uid));
    NAME_LABELS.forEach(label -> putIfAbsent(labels, label, ObjectMetadataAccessor.name(job)));
    putIfAbsent(
        spec.ensureObject("selector").ensureObject("matchLabels"), UID_LABELS.getLast(), uid);
    JsonObject metadata = ObjectMetadataAccessor.of(job);
    if (copyLabels && metadata.objectOrEmpty("labels").isEmpty()) {
      metadata.put("labels", labels.deepCopy());
    }
  }

  private static void putIfAbsent(JsonObject labels, String label, String value) {
    if (!labels.has(label)) {
      labels.put(label, value);
    }
  }

  /** Rejects a Job copied with another Job's labels, since it would adopt that Job's pods. */
  @Override
  public List<FieldError> validate(JsonObject job) {
    JsonObject spec = job.objectOrEmpty("spec");
    if (spec.bool("manualSelector") || !spec.has("selector")) {
      return List.of();
    }
    JsonObject generated = new JsonObject();
    for (int i = 0; i < UID_LABELS.size(); i++) {
      generated.put(UID_LABELS.get(i), ObjectMetadataAccessor.uid(job));
      generated.put(NAME_LABELS.get(i), ObjectMetadataAccessor.name(job));
    }
    List<FieldError> errors = new ArrayList<>();
    JsonObject labels = spec.objectAt("template", "metadata", "labels");
    generated.forEach((label, expected) -> {
      String field = "spec.template.metadata.labels[" + label + "]";
      if (labels == null || !labels.has(label)) {
        errors.add(FieldError.required(field, "must be '" + expected + "'"));
      } else if (!Objects.equals(expected, labels.get(label))) {
        errors.add(FieldError.invalid(field, labels, "must be '" + expected + "'"));
      }
    });
    if (excludes(spec.object("selector"), generated)) {
      errors.add(
          FieldError.invalid(
              "spec.selector", spec.get("selector"), "`selector` not auto-generated"));
    }
    return errors;
  }

  @Override
  public List<FieldError> validateUpdate(JsonObject job, JsonObject old) {
    return Validation.ratchet(validate(job), job, old, this::validate);
  }

  private static boolean excludes(@Nullable JsonObject selector, JsonObject labels) {
    return Validation.isValidSelector(selector) && !LabelSelector.of(selector).matches(labels);
  }
}
