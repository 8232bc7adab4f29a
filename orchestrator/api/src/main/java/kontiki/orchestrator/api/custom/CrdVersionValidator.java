package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.jspecify.annotations.Nullable;

/**
 * Validates the schemas, subresources, printer columns and selectable fields of a CRD's versions.
 * As in Kubernetes, a setting that is the same in all versions is reported once, directly under
 * {@code spec}. Pure.
 */
final class CrdVersionValidator {
  private static final List<String> COLUMN_TYPES =
      List.of("boolean", "date", "integer", "number", "string");
  private static final List<String> COLUMN_FORMATS =
      List.of("byte", "date", "date-time", "double", "float", "int32", "int64", "password");
  private static final List<String> SELECTABLE_TYPES = List.of("string", "boolean", "integer");
  private static final int MAX_SELECTABLE_FIELDS = 8;

  /** A version, and the path under which errors in one of its settings are reported. */
  private record Setting(JsonObject version, String path) {}

  private final List<JsonObject> versions;
  private final CrdErrors errors;

  private CrdVersionValidator(List<JsonObject> versions, CrdErrors errors) {
    this.versions = versions;
    this.errors = errors;
  }

  static void check(List<JsonObject> versions, CrdErrors errors) {
    CrdVersionValidator validator = new CrdVersionValidator(versions, errors);
    validator.settings("schema").forEach(validator::checkSchema);
    validator.settings("subresources").forEach(validator::checkScale);
    validator.settings("additionalPrinterColumns").forEach(validator::checkColumns);
    validator.settings("selectableFields").forEach(validator::checkSelectableFields);
  }

  /** Returns the schema of each version, or only one if they are all the same. */
  static List<JsonObject> schemas(List<JsonObject> versions) {
    List<JsonObject> schemas = new ArrayList<>();
    for (JsonObject version : isShared(versions, "schema") ? versions.subList(0, 1) : versions) {
      JsonObject schema = schema(version);
      if (schema != null) {
        schemas.add(schema);
      }
    }
    return schemas;
  }

  private static @Nullable JsonObject schema(JsonObject version) {
    return version.objectAt("schema", "openAPIV3Schema");
  }

  private static boolean isShared(List<JsonObject> versions, String key) {
    return !versions.isEmpty()
        && versions.stream()
            .allMatch(version -> Objects.equals(version.get(key), versions.getFirst().get(key)));
  }

  private List<Setting> settings(String key) {
    if (isShared(versions, key)) {
      String name = key.equals("schema") ? "validation" : key;
      return List.of(new Setting(versions.getFirst(), "spec." + name));
    }
    List<Setting> settings = new ArrayList<>();
    for (int i = 0; i < versions.size(); i++) {
      settings.add(new Setting(versions.get(i), "spec.versions[" + i + "]." + key));
    }
    return settings;
  }

  private void checkSchema(Setting setting) {
    JsonObject schema = schema(setting.version());
    if (schema != null) {
      List<JsonObject> users = isShared(versions, "schema") ? versions : List.of(setting.version());
      boolean hasStatus =
          users.stream().anyMatch(each -> each.at("subresources", "status") != null);
      CrdSchemaValidator.check(schema, setting.path() + ".openAPIV3Schema", hasStatus, errors);
    }
  }

  private void checkScale(Setting setting) {
    JsonObject scale = setting.version().objectAt("subresources", "scale");
    if (scale == null) {
      return;
    }
    String path = setting.path() + ".scale.";
    checkScalePath(scale, path, "specReplicasPath", ".spec");
    checkScalePath(scale, path, "statusReplicasPath", ".status");
    if (!scale.string("labelSelectorPath", "").isEmpty()) {
      checkScalePath(scale, path, "labelSelectorPath", ".spec", ".status");
    }
  }

  private void checkScalePath(JsonObject scale, String path, String key, String... parents) {
    String text = scale.string(key, "");
    if (checkJsonPath(text, path + key)
        && List.of(parents).stream().noneMatch(parent -> text.startsWith(parent + "."))) {
      String either = parents.length > 1 ? "either " : "";
      errors.invalid(
          path + key, text, "should be a json path under " + either + String.join(" or ", parents));
    }
  }

  /** Checks that a path is set and starts with a dot, and returns whether it passed. */
  private boolean checkJsonPath(String text, String path) {
    if (text.isEmpty()) {
      errors.required(path, "");
    } else if (!text.startsWith(".")) {
      errors.invalid(path, text, "must be a simple json path starting with .");
    }
    return text.startsWith(".");
  }

  private void checkColumns(Setting setting) {
    List<JsonObject> columns = setting.version().objects("additionalPrinterColumns");
    for (int i = 0; i < columns.size(); i++) {
      JsonObject column = columns.get(i);
      String path = setting.path() + "[" + i + "]";
      if (column.string("name", "").isEmpty()) {
        errors.required(path + ".name", "");
      }
      String type = column.string("type", "");
      if (!COLUMN_TYPES.contains(type)) {
        errors.invalidOrRequired(
            path + ".type", type, "must be one of " + String.join(",", COLUMN_TYPES));
      }
      String format = column.string("format", "");
      if (!format.isEmpty() && !COLUMN_FORMATS.contains(format)) {
        errors.invalid(
            path + ".format", format, "must be one of " + String.join(",", COLUMN_FORMATS));
      }
      checkJsonPath(column.string("jsonPath", ""), path + ".JSONPath");
    }
  }

  private void checkSelectableFields(Setting setting) {
    List<JsonObject> fields = setting.version().objects("selectableFields");
    JsonObject schema = schema(setting.version());
    if (fields.isEmpty()) {
      return;
    }
    // Kubernetes looks for the schema where the fields are: both are shared, or neither is.
    if (schema == null || isShared(versions, "selectableFields") != isShared(versions, "schema")) {
      errors.invalid(
          setting.path(),
          "",
          "may only be set with a schema, and must be the same in all versions if and only if the"
              + " schema is");
      return;
    }
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < fields.size(); i++) {
      String text = fields.get(i).string("jsonPath", "");
      String path = setting.path() + "[" + i + "].jsonPath";
      if (text.isEmpty()) {
        errors.required(path, "");
      } else if (checkSelectableField(schema, text, path) && !seen.add(text)) {
        errors.add(new FieldError(FieldError.Type.DUPLICATE, path, text, ""));
      }
    }
    if (seen.size() > MAX_SELECTABLE_FIELDS) {
      String detail = "must have at most " + MAX_SELECTABLE_FIELDS + " items";
      errors.add(
          new FieldError(FieldError.Type.TOO_MANY, setting.path(), (long) seen.size(), detail));
    }
  }

  /** Checks the path of a selectable field, and returns whether the schema has that field. */
  private boolean checkSelectableField(JsonObject schema, String text, String path) {
    boolean hasBrackets = text.contains("[");
    RuleFieldPathResolver.ResolvedField field =
        hasBrackets ? null : RuleFieldPathResolver.resolve(schema, text);
    if (field == null) {
      String problem =
          hasBrackets ? "array notation is not allowed" : "does not refer to a valid field";
      errors.invalid(path, text, "is an invalid path: " + problem);
      return false;
    }
    if ((text + ".").startsWith(".metadata.")) {
      errors.invalid(path, text, "must not point to fields in metadata");
    }
    if (!SELECTABLE_TYPES.contains(field.schema().string("type", ""))) {
      errors.invalid(
          path,
          text,
          "must point to a field of type string, boolean or integer. Enum string fields and strings"
              + " with formats are allowed.");
    }
    return true;
  }
}
