package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates StorageClasses, CSIDrivers, VolumeAttachments and VolumeAttributesClasses (kubernetes,
 * pkg/apis/storage/validation). Stateless.
 */
final class StorageClassValidation {
  private static final int PARAMETERS_MAX = 512;

  private StorageClassValidation() {}

  static void storageClass(Part type, @Nullable JsonObject old) {
    if (old != null) {
      for (String name : List.of("parameters", "provisioner", "reclaimPolicy")) {
        if (!Objects.equals(type.value(name), old.get(name))) {
          type.forbidden(name, "updates to " + name + " are forbidden.");
        }
      }
      type.same("volumeBindingMode", old);
    }
    if (type.present("provisioner")) {
      String name = type.text("provisioner").toLowerCase(Locale.ROOT);
      type.named("provisioner", type.text("provisioner"), Names.qualifiedName(name));
    }
    parameters(type);
    type.oneOf("reclaimPolicy", List.of("Delete", "Retain"));
    type.chosen("volumeBindingMode", List.of("Immediate", "WaitForFirstConsumer"));
    for (Part term : type.parts("allowedTopologies")) {
      for (Part expression : term.parts("matchLabelExpressions")) {
        if (expression.texts("values").isEmpty()) {
          expression.required("values", "");
        }
        LabelRules.key(expression, "key");
      }
    }
  }

  private static void parameters(Part type) {
    JsonObject parameters = type.part("parameters").fields();
    if (parameters.size() > PARAMETERS_MAX) {
      type.tooLong("parameters", PARAMETERS_MAX);
    }
    if (parameters.has("")) {
      type.invalid("parameters", "", "field can not be empty.");
    }
  }

  static void driver(Part driver, @Nullable JsonObject old) {
    Part spec = driver.part("spec");
    spec.oneOf("fsGroupPolicy", List.of("File", "None", "ReadWriteOnceWithFSType"));
    for (String mode : spec.texts("volumeLifecycleModes")) {
      if (!mode.equals("Persistent") && !mode.equals("Ephemeral")) {
        spec.unsupported("volumeLifecycleModes", mode, List.of("Ephemeral", "Persistent"));
      }
    }
    if (old != null) {
      spec.same("attachRequired", Validation.part(old, "spec"));
    }
  }

  static void attachment(Part attachment, @Nullable JsonObject old) {
    Part spec = attachment.part("spec");
    VolumeSources.driver(spec, "attacher");
    if (!spec.part("source").has("persistentVolumeName")
        && !spec.part("source").has("inlineVolumeSpec")) {
      spec.required(
          "source", "must specify exactly one of inlineVolumeSpec and persistentVolumeName");
    }
    spec.present("nodeName");
    if (old != null) {
      attachment.same("spec", old);
    }
  }

  static void attributesClass(Part type, @Nullable JsonObject old) {
    VolumeSources.driver(type, "driverName");
    if (type.part("parameters").isEmpty()) {
      type.required("parameters", "must contain at least one key/value pair");
    }
    if (old != null) {
      type.same("driverName", old);
      type.same("parameters", old);
    }
  }
}
