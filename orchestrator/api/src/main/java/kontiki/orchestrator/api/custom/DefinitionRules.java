package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/**
 * Validates the versions of a CustomResourceDefinition. Its names are validated by {@link
 * kontiki.orchestrator.api.validation.Validation}. Pure.
 */
public final class DefinitionRules {
  private static final String APPROVAL_ANNOTATION = "api-approved.kubernetes.io";
  private static final List<String> COLUMN_TYPES =
      List.of("boolean", "date", "integer", "number", "string");

  /** The maximum total size of a CRD's patterns, in instructions; about 100 MB when compiled. */
  private static final long MAX_PATTERN_SIZE = 2_000_000;

  private DefinitionRules() {}

  /**
   * Returns the validation errors of a CRD.
   *
   * @param definition the CRD in canonical form, with the status that will be stored
   */
  public static List<FieldError> check(JsonObject definition) {
    if (patternSize(definition.get("spec")) > MAX_PATTERN_SIZE) {
      return List.of(
          FieldError.forbidden(
              "spec.versions",
              "the patterns of all schemas compile to more than "
                  + MAX_PATTERN_SIZE
                  + " instructions: use fewer patterns or lower repeat counts"));
    }
    List<FieldError> errors = new ArrayList<>();
    checkApproval(definition, errors);
    if (Boolean.TRUE.equals(definition.at("spec", "preserveUnknownFields"))) {
      errors.add(
          FieldError.invalid(
              "spec.preserveUnknownFields",
              true,
              "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in"
                  + " spec.versions[*].schema instead"));
    }
    List<JsonObject> versions = Definition.versions(definition);
    for (int i = 0; i < versions.size(); i++) {
      checkVersion(versions.get(i), "spec.versions[" + i + "]", errors);
    }
    List<String> names = versions.stream().map(version -> version.string("name", "")).toList();
    JsonObject status = definition.object("status");
    List<String> stored = status == null ? List.of() : status.strings("storedVersions");
    for (int i = 0; i < stored.size(); i++) {
      if (!names.contains(stored.get(i))) {
        String fieldPath = "status.storedVersions[" + i + "]";
        errors.add(FieldError.invalid(fieldPath, stored.get(i), "must appear in spec.versions"));
      }
    }
    return errors;
  }

  private static void checkApproval(JsonObject definition, List<FieldError> errors) {
    String group = "." + Definition.stringAt(definition, "spec", "group");
    boolean reserved = group.endsWith(".k8s.io") || group.endsWith(".kubernetes.io");
    if (reserved
        && Definition.stringAt(definition, "metadata", "annotations", APPROVAL_ANNOTATION)
            .isEmpty()) {
      errors.add(
          FieldError.required(
              "metadata.annotations[" + APPROVAL_ANNOTATION + "]",
              "protected groups must have approval annotation \"" + APPROVAL_ANNOTATION + "\""));
    }
  }

  private static long patternSize(@Nullable Object value) {
    long size = 0;
    if (value instanceof JsonObject object) {
      size += RegularExpressions.size(object.string("pattern", ""));
      for (int i = 0; i < object.size(); i++) {
        size += patternSize(object.valueAt(i));
      }
    } else if (value instanceof JsonArray list) {
      size += list.stream().mapToLong(DefinitionRules::patternSize).sum();
    }
    return size;
  }

  private static void checkVersion(JsonObject version, String fieldPath, List<FieldError> errors) {
    JsonObject schema = version.objectAt("schema", "openAPIV3Schema");
    if (schema != null) {
      errors.addAll(StructuralSchemaValidator.check(schema, fieldPath + ".schema.openAPIV3Schema"));
    }
    List<JsonObject> columns = version.objects("additionalPrinterColumns");
    for (int i = 0; i < columns.size(); i++) {
      String column = fieldPath + ".additionalPrinterColumns[" + i + "]";
      checkJsonPath(columns.get(i), "jsonPath", column, errors);
      if (columns.get(i).string("name", "").isEmpty()) {
        errors.add(FieldError.required(column + ".name", ""));
      }
      String type = columns.get(i).string("type", "");
      if (!COLUMN_TYPES.contains(type)) {
        String message = "must be one of " + String.join(",", COLUMN_TYPES);
        errors.add(FieldError.invalid(column + ".type", type, message));
      }
    }
    List<JsonObject> fields = version.objects("selectableFields");
    for (int i = 0; i < fields.size(); i++) {
      checkJsonPath(fields.get(i), "jsonPath", fieldPath + ".selectableFields[" + i + "]", errors);
    }
    JsonObject scale = version.objectAt("subresources", "scale");
    if (scale != null) {
      checkReplicasPath(
          scale, "specReplicasPath", ".spec.", fieldPath + ".subresources.scale", errors);
      checkReplicasPath(
          scale, "statusReplicasPath", ".status.", fieldPath + ".subresources.scale", errors);
    }
  }

  private static void checkJsonPath(
      JsonObject parent, String key, String fieldPath, List<FieldError> errors) {
    String text = parent.string(key, "");
    String problem = parseError(text);
    if (text.isEmpty()) {
      errors.add(FieldError.required(fieldPath + "." + key, ""));
    } else if (problem != null) {
      errors.add(FieldError.invalid(fieldPath + "." + key, text, problem));
    }
  }

  private static void checkReplicasPath(
      JsonObject scale, String key, String prefix, String fieldPath, List<FieldError> errors) {
    checkJsonPath(scale, key, fieldPath, errors);
    String text = scale.string(key, "");
    if (!text.isEmpty() && parseError(text) == null) {
      boolean fields = JsonPath.parse(text).fields() != null;
      if (!fields || !text.startsWith(prefix)) {
        String message = "should be a json path under " + prefix.substring(0, prefix.length() - 1);
        errors.add(FieldError.invalid(fieldPath + "." + key, text, message));
      }
    }
  }

  private static @Nullable String parseError(String path) {
    try {
      JsonPath.parse(path);
      return null;
    } catch (IllegalArgumentException malformed) {
      return malformed.getMessage();
    }
  }
}
