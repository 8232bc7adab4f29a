package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import kontiki.orchestrator.api.internal.JsonFields;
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

  static void storageClass(ValidatedObjectView type, @Nullable JsonObject old) {
    if (old != null) {
      for (String name : List.of("parameters", "provisioner", "reclaimPolicy")) {
        if (!Objects.equals(type.value(name), old.get(name))) {
          type.forbidden(name, "updates to " + name + " are forbidden.");
        }
      }
      type.checkImmutable("volumeBindingMode", old);
    }
    if (type.requireNonEmpty("provisioner")) {
      String name = type.string("provisioner").toLowerCase(Locale.ROOT);
      type.addInvalid("provisioner", type.string("provisioner"), Names.qualifiedName(name));
    }
    parameters(type);
    type.oneOf("reclaimPolicy", List.of("Delete", "Retain"));
    type.requireOneOf("volumeBindingMode", List.of("Immediate", "WaitForFirstConsumer"));
    for (ValidatedObjectView term : type.children("allowedTopologies")) {
      for (ValidatedObjectView expression : term.children("matchLabelExpressions")) {
        expression.requireStrings("values", "");
        LabelValidation.key(expression, "key");
      }
    }
  }

  private static void parameters(ValidatedObjectView type) {
    JsonObject parameters = type.child("parameters").fields();
    if (parameters.size() > PARAMETERS_MAX) {
      type.tooLong("parameters", PARAMETERS_MAX);
    }
    if (parameters.has("")) {
      type.invalid("parameters", "", "field can not be empty.");
    }
  }

  static void driver(ValidatedObjectView driver, @Nullable JsonObject old) {
    ValidatedObjectView spec = driver.child("spec");
    spec.oneOf("fsGroupPolicy", List.of("File", "None", "ReadWriteOnceWithFSType"));
    for (String mode : spec.strings("volumeLifecycleModes")) {
      if (!mode.equals("Persistent") && !mode.equals("Ephemeral")) {
        spec.unsupported("volumeLifecycleModes", mode, List.of("Ephemeral", "Persistent"));
      }
    }
    if (old != null) {
      spec.checkImmutable("attachRequired", JsonFields.objectOrEmpty(old, "spec"));
    }
  }

  static void attachment(ValidatedObjectView attachment, @Nullable JsonObject old) {
    ValidatedObjectView spec = attachment.child("spec");
    VolumeSourceValidation.driver(spec, "attacher");
    if (!spec.child("source").has("persistentVolumeName")
        && !spec.child("source").has("inlineVolumeSpec")) {
      spec.required(
          "source", "must specify exactly one of inlineVolumeSpec and persistentVolumeName");
    }
    spec.requireNonEmpty("nodeName");
    if (old != null) {
      attachment.checkImmutable("spec", old);
    }
  }

  static void attributesClass(ValidatedObjectView type, @Nullable JsonObject old) {
    VolumeSourceValidation.driver(type, "driverName");
    if (type.child("parameters").isEmpty()) {
      type.required("parameters", "must contain at least one key/value pair");
    }
    if (old != null) {
      type.checkImmutable("driverName", old);
      type.checkImmutable("parameters", old);
    }
  }
}
