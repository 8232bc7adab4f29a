package kontiki.orchestrator.api.custom;

import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a CRD schema is structural, with the same messages as kube-apiserver
 * (apiextensions-apiserver, pkg/apiserver/schema/validation.go and complete.go). Pure.
 */
final class StructuralSchemaValidator {
  private static final String EMBEDDED = "x-kubernetes-embedded-resource";
  private static final String INT_OR_STRING = "x-kubernetes-int-or-string";
  private static final String PRESERVE = "x-kubernetes-preserve-unknown-fields";
  private static final String AT_ROOT = "at the root";
  private static final String FOR_FIELDS = "for specified object fields";

  /** The keywords that are not allowed inside a junctor, with what they must be instead. */
  private static final Map<String, String> NOT_IN_JUNCTORS =
      Map.ofEntries(
          Map.entry("type", "empty"),
          Map.entry("additionalProperties", "undefined"),
          Map.entry("default", "undefined"),
          Map.entry("title", "empty"),
          Map.entry("description", "empty"),
          Map.entry("nullable", "false"),
          Map.entry(PRESERVE, "false"),
          Map.entry(EMBEDDED, "false"),
          Map.entry(INT_OR_STRING, "false"),
          Map.entry("x-kubernetes-list-map-keys", "empty"),
          Map.entry("x-kubernetes-list-type", "undefined"),
          Map.entry("x-kubernetes-map-type", "undefined"),
          Map.entry(ValidationRuleTree.KEY, "empty"));

  /** The one {@code anyOf} that may specify types. */
  private static final JsonArray INT_OR_STRING_ANY_OF =
      JsonArray.of(JsonObject.of("type", "integer"), JsonObject.of("type", "string"));

  private final CrdErrors errors;

  private StructuralSchemaValidator(CrdErrors errors) {
    this.errors = errors;
  }

  static void check(JsonObject schema, String path, CrdErrors errors) {
    StructuralSchemaValidator validator = new StructuralSchemaValidator(errors);
    validator.checkRoot(schema, path);
    validator.checkStructure(schema, path, AT_ROOT);
    NestedSchemas.junctors(schema)
        .forEach((step, nested) -> validator.checkDeclared(nested, path + step, schema, path));
  }

  private void checkRoot(JsonObject schema, String path) {
    String type = schema.string("type", "");
    if (!type.isEmpty() && !type.equals("object")) {
      errors.invalid(path + ".type", type, "must be object at the root");
    }
    if (schema.get("additionalProperties") != null) {
      errors.forbidden(path + ".additionalProperties", "must not be used at the root");
    }
    checkResourceFields(schema, path);
    JsonObject metadata = schema.objectAt("properties", "metadata");
    if (metadata != null
        && !(Set.of("type", "default", "properties").containsAll(metadata.keys())
            && Set.of("name", "generateName")
                .containsAll(NestedSchemas.properties(metadata).keySet()))) {
      errors.forbidden(
          path + ".properties[metadata]",
          "must not specify anything other than name and generateName, but metadata is implicitly"
              + " specified");
    }
  }

  private void checkResourceFields(JsonObject schema, String path) {
    for (String name : StructuralSchema.RESOURCE_FIELDS) {
      JsonObject field = schema.objectAt("properties", name);
      String expected = name.equals("metadata") ? "object" : "string";
      if (field != null && !field.string("type", "").equals(expected)) {
        errors.invalid(
            path + ".properties[" + name + "].type",
            field.string("type", ""),
            "must be " + expected);
      }
    }
  }

  /**
   * @param position where the schema is, for messages, such as {@code for specified array items}
   */
  private void checkStructure(JsonObject schema, String path, String position) {
    String type = schema.string("type", "");
    if (schema.bool(EMBEDDED)) {
      checkEmbedded(schema, path);
    } else if (type.isEmpty() && !schema.bool(PRESERVE) && !schema.bool(INT_OR_STRING)) {
      errors.required(path + ".type", "must not be empty " + position);
    }
    for (String key : List.of(PRESERVE, EMBEDDED)) {
      if (schema.bool(INT_OR_STRING) && schema.bool(key)) {
        errors.invalid(path + "." + key, true, "must be false if " + INT_OR_STRING + " is true");
      }
    }
    if (schema.get("items") instanceof JsonObject items) {
      checkStructure(items, path + ".items", "for specified array items");
    } else if (type.equals("array")) {
      errors.required(path + ".items", "must be specified");
    }
    NestedSchemas.properties(schema)
        .forEach(
            (name, field) -> checkStructure(field, path + ".properties[" + name + "]", FOR_FIELDS));
    if (schema.get("additionalProperties") instanceof JsonObject values) {
      checkStructure(values, path + ".additionalProperties", FOR_FIELDS);
    }
    checkPattern(schema, path);
    NestedSchemas.junctors(schema)
        .forEach((step, nested) -> {
          if (!isIntOrStringChoice(schema, step)) {
            checkInJunctor(nested, path + step, step.equals(".allOf[0]"));
          }
        });
  }

  private static boolean isIntOrStringChoice(JsonObject schema, String step) {
    return step.startsWith(".anyOf") && INT_OR_STRING_ANY_OF.equals(schema.get("anyOf"));
  }

  private void checkEmbedded(JsonObject schema, String path) {
    String type = schema.string("type", "");
    if (!type.equals("object")) {
      errors.invalidOrRequired(path + ".type", type, "must be object if " + EMBEDDED + " is true");
    }
    if (schema.get("additionalProperties") != null) {
      errors.forbidden(
          path + ".additionalProperties", "must not be used if " + EMBEDDED + " is set");
    }
    checkResourceFields(schema, path);
    if (!schema.bool(PRESERVE) && NestedSchemas.properties(schema).isEmpty()) {
      errors.required(
          path + ".properties",
          "must not be empty if " + EMBEDDED + " is true without " + PRESERVE);
    }
  }

  private void checkPattern(JsonObject schema, String path) {
    String pattern = schema.string("pattern", "");
    if (pattern.isEmpty()) {
      return;
    }
    try {
      RegularExpressions.compile(pattern);
    } catch (PatternSyntaxException malformed) {
      errors.invalid(
          path + ".pattern",
          pattern,
          "must be a valid regular expression, but isn't: " + malformed.getMessage());
    }
  }

  /** Checks a schema inside allOf, anyOf, oneOf or not, which may only constrain values. */
  private void checkInJunctor(JsonObject schema, String path, boolean mayBeIntOrString) {
    schema.forEach((key, value) -> {
      String expected = NOT_IN_JUNCTORS.get(key);
      if (expected != null && (key.equals("default") || !Boolean.FALSE.equals(value))) {
        errors.forbidden(path + "." + key, "must be " + expected + " to be structural");
      }
    });
    checkPattern(schema, path);
    NestedSchemas.junctors(schema)
        .forEach((step, nested) -> {
          if (!mayBeIntOrString || !isIntOrStringChoice(schema, step)) {
            checkInJunctor(nested, path + step, false);
          }
        });
    if (schema.get("items") instanceof JsonObject items) {
      checkInJunctor(items, path + ".items", false);
    }
    NestedSchemas.properties(schema)
        .forEach((name, field) -> checkInJunctor(field, path + ".properties[" + name + "]", false));
    if (schema.objectAt("properties", "metadata") != null) {
      errors.forbidden(path + ".properties[metadata]", "must not be specified in a nested context");
    }
  }

  /**
   * Checks that every field in a junctor is also declared outside it. Kubernetes requires this only
   * of the junctors at the root.
   */
  private void checkDeclared(
      JsonObject schema, String path, @Nullable JsonObject declared, String declaredPath) {
    if (declared == null) {
      errors.required(declaredPath, "because it is defined in " + path);
      return;
    }
    NestedSchemas.junctors(schema)
        .forEach((step, nested) -> checkDeclared(nested, path + step, declared, declaredPath));
    if (schema.get("items") instanceof JsonObject items) {
      checkDeclared(items, path + ".items", declared.object("items"), declaredPath + ".items");
    }
    NestedSchemas.properties(schema)
        .forEach((name, field) -> {
          String step = ".properties[" + name + "]";
          checkDeclared(
              field, path + step, declared.objectAt("properties", name), declaredPath + step);
        });
  }
}
