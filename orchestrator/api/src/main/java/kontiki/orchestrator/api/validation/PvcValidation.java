package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Validates PVCs and their status. Stateless. */
final class PvcValidation {
  private static final String CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
  private static final String ATTRIBUTES_CLASS = "volumeAttributesClassName";
  private static final List<String> RESIZE_STATUSES =
      List.of(
          "ControllerResizeInProgress",
          "ControllerResizeInfeasible",
          "NodeResizeInProgress",
          "NodeResizeInfeasible",
          "NodeResizePending");

  private PvcValidation() {}

  static void pvc(ValidatedObjectView pvc, @Nullable JsonObject old) {
    spec(pvc.child("spec"));
    if (old != null) {
      update(pvc, pvc.withFields(old));
    }
  }

  static void spec(ValidatedObjectView spec) {
    spec.requireStrings("accessModes", "at least 1 access mode is required");
    LabelValidation.selector(spec, "selector");
    PersistentVolumeValidation.modes(spec);
    Object size = spec.child("resources").child("requests").value("storage");
    if (size == null) {
      spec.required("resources[storage]", "");
    }
    PersistentVolumeValidation.positive(spec, "resources[storage]", size);
    spec.checkFormat("storageClassName", Names::dnsSubdomain);
    spec.oneOf("volumeMode", List.of("Block", "Filesystem"));
    spec.ifSet("dataSource", PvcValidation::dataSource);
    spec.ifSet("dataSourceRef", PvcValidation::dataSource);
    if (spec.has("dataSource") && spec.has("dataSourceRef")) {
      JsonObject reference = spec.child("dataSourceRef").fields().deepCopy();
      if (reference.remove("namespace") instanceof String namespace && !namespace.isEmpty()) {
        spec.invalid(
            "", new JsonObject(), "may not be specified when dataSourceRef.namespace is specified");
      } else if (!reference.equals(spec.value("dataSource"))) {
        spec.invalid("", new JsonObject(), "must match dataSourceRef");
      }
    }
    spec.checkFormat(ATTRIBUTES_CLASS, Names::dnsSubdomain);
  }

  private static void dataSource(ValidatedObjectView source) {
    source.requireNonEmpty("name");
    source.requireNonEmpty("kind");
    if (source.string("apiGroup").isEmpty()
        && !source.string("kind").equals("PersistentVolumeClaim")) {
      source.invalid(
          "",
          source.string("kind"),
          "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
    }
    source.checkFormat("apiGroup", Names::dnsSubdomain);
    source.checkFormat("namespace", Names::dnsLabel);
  }

  private static void update(ValidatedObjectView pvc, ValidatedObjectView old) {
    ValidatedObjectView spec = pvc.child("spec");
    JsonObject before = old.child("spec").fields().deepCopy();
    JsonObject after = spec.fields().deepCopy();
    if (old.child("status").string("phase").equals("Bound")) {
      for (JsonObject copy : List.of(before, after)) {
        copy.remove(ATTRIBUTES_CLASS);
        copy.objectOrEmpty("resources").objectOrEmpty("requests").remove("storage");
      }
    }
    if (before.string("volumeName", "").isEmpty()) {
      after.remove("volumeName");
    }
    if (storageClassUpdate(pvc, old)) {
      after.remove("storageClassName");
    }
    if (!after.equals(before)) {
      pvc.forbidden(
          "spec",
          "spec is immutable after creation except resources.requests and"
              + " volumeAttributesClassName for bound claims");
    }
    Quantity size = storage(spec.child("resources").child("requests"));
    if (size.compareTo(storage(old.child("spec").child("resources").child("requests"))) < 0
        && size.compareTo(storage(old.child("status").child("capacity"))) <= 0) {
      spec.forbidden("resources.requests.storage", "field can not be less than status.capacity");
    }
    if (!Objects.equals(spec.value("volumeMode"), before.get("volumeMode"))) {
      pvc.invalid("volumeMode", spec.value("volumeMode"), ValidatedObjectView.IMMUTABLE);
    }
    if (old.child("status").has("currentVolumeAttributesClassName")
        && spec.string(ATTRIBUTES_CLASS).isEmpty()
        && !Objects.equals(
            spec.value(ATTRIBUTES_CLASS), old.child("spec").value(ATTRIBUTES_CLASS))) {
      spec.forbidden(
          ATTRIBUTES_CLASS,
          "update to "
              + (spec.has(ATTRIBUTES_CLASS) ? "empty string" : "nil")
              + " is forbidden when status.currentVolumeAttributesClassName is not nil");
    }
  }

  /**
   * Checks the storage class annotation, which may only be replaced by the field. Returns whether
   * the update may set {@code storageClassName}.
   */
  private static boolean storageClassUpdate(ValidatedObjectView pvc, ValidatedObjectView old) {
    ValidatedObjectView annotations = pvc.child("metadata").child("annotations");
    ValidatedObjectView before = old.child("metadata").child("annotations");
    Object name = pvc.child("spec").value("storageClassName");
    boolean allowed =
        name != null
            && !old.child("spec").has("storageClassName")
            && (!before.has(CLASS_ANNOTATION) || name.equals(before.value(CLASS_ANNOTATION)));
    boolean replaced = allowed && !annotations.has(CLASS_ANNOTATION);
    String value = annotations.string(CLASS_ANNOTATION);
    if (!replaced && !value.equals(before.string(CLASS_ANNOTATION))) {
      annotations.invalid(CLASS_ANNOTATION, value, ValidatedObjectView.IMMUTABLE);
    }
    return allowed;
  }

  private static Quantity storage(ValidatedObjectView amounts) {
    Object amount = amounts.value("storage");
    return amount == null ? Quantity.ZERO : Quantity.ofTree(amount);
  }

  static void status(ValidatedObjectView pvc, @Nullable JsonObject old) {
    ValidatedObjectView status = pvc.child("status");
    status
        .child("capacity")
        .fields()
        .forEach((name, amount) ->
            PersistentVolumeValidation.notNegative(status, "capacity[" + name + "]", amount));
    status
        .child("allocatedResources")
        .fields()
        .forEach((name, amount) -> {
          if (resourceName(status, "allocatedResources", name)) {
            PersistentVolumeValidation.notNegative(
                status, "allocatedResources[" + name + "]", amount);
          }
        });
    status
        .child("allocatedResourceStatuses")
        .fields()
        .forEach((name, value) -> {
          resourceName(status, "allocatedResourceStatuses", name);
          if (value == null || !RESIZE_STATUSES.contains(value)) {
            status.unsupported("allocatedResourceStatuses", name, RESIZE_STATUSES);
          }
        });
  }

  /** Checks that a name is {@code storage} or has a vendor's domain, and returns whether it is. */
  private static boolean resourceName(ValidatedObjectView status, String field, String name) {
    List<String> problems = Names.qualifiedName(name);
    status.addInvalid(field, name, problems);
    boolean reserved =
        !name.equals("storage") && (!name.contains("/") || name.contains("kubernetes.io/"));
    if (problems.isEmpty() && reserved) {
      status.unsupported(field, name, List.of("storage"));
    }
    return problems.isEmpty() && !reserved;
  }
}
