package kontiki.orchestrator.api.custom;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Validates the OpenAPI keywords and Kubernetes extensions of every schema in a CRD version, with
 * the same messages as kube-apiserver (apiextensions-apiserver, pkg/apis/apiextensions/validation).
 * Pure.
 */
final class SchemaKeywordValidator {
  static final List<String> UNSUPPORTED =
      List.of("id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref");

  private static final List<String> TYPES =
      List.of("array", "boolean", "integer", "number", "object", "string");

  private final CrdErrors errors;
  private final CrdErrors compileErrors;
  private final CelRuleDefinitionValidator rules;

  private SchemaKeywordValidator(CrdErrors errors) {
    this.errors = errors;
    this.compileErrors = errors.fork();
    this.rules = new CelRuleDefinitionValidator(compileErrors);
  }

  /**
   * @param compileRules whether the schema is structural, so that its CEL rules have types
   */
  static void check(JsonObject schema, String path, boolean compileRules, CrdErrors errors) {
    SchemaKeywordValidator validator = new SchemaKeywordValidator(errors);
    validator.visit(schema, SchemaLocation.root(path), compileRules);
    validator.rules.checkTotalCost(path);
    errors.list().addAll(validator.compileErrors.list());
  }

  private void visit(JsonObject schema, SchemaLocation at, boolean compileRules) {
    int before = errors.size();
    checkKeywords(schema, at.path());
    checkResourceMetadata(schema, at);
    if (schema.get("additionalProperties") instanceof JsonObject values) {
      visit(values, at.values(schema), compileRules);
    }
    NestedSchemas.properties(schema)
        .forEach((name, field) -> visit(field, at.property(schema, name), compileRules));
    NestedSchemas.junctors(schema)
        .forEach((step, nested) -> visit(nested, at.junctor(step), false));
    if (schema.get("items") instanceof JsonObject items) {
      visit(items, at.items(schema), compileRules);
    }
    MergeExtensionValidator.check(schema, at.path(), errors);
    CelRuleDefinitionValidator.checkFields(schema, at.path(), errors);
    if (compileRules && errors.size() == before) {
      rules.compile(schema, at);
    }
  }

  private void checkKeywords(JsonObject schema, String path) {
    String type = schema.string("type", "");
    errors.oneOf(path + ".type", type.isEmpty() ? null : type, TYPES);
    for (String key : UNSUPPORTED) {
      if (schema.get(key) != null) {
        errors.forbidden(path + "." + key, key + " is not supported");
      }
    }
    if (type.equals("null")) {
      errors.forbidden(
          path + ".type", "type cannot be set to null, use nullable as an alternative");
    }
    if (schema.get("items") instanceof JsonArray) {
      errors.forbidden(path + ".items", "items must be a schema object and not an array");
    }
    if (schema.bool("uniqueItems")) {
      errors.forbidden(
          path + ".uniqueItems",
          "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
    }
    Object additional = schema.get("additionalProperties");
    if (additional != null
        && !additional.equals(true)
        && !NestedSchemas.properties(schema).isEmpty()) {
      errors.forbidden(
          path + ".additionalProperties",
          "additionalProperties and properties are mutual exclusive");
    }
    if (Boolean.FALSE.equals(schema.get("x-kubernetes-preserve-unknown-fields"))) {
      errors.invalid(
          path + ".x-kubernetes-preserve-unknown-fields", false, "must be true or undefined");
    }
  }

  private void checkResourceMetadata(JsonObject schema, SchemaLocation at) {
    if (schema.get("default") != null && !at.noDefaults().isEmpty()) {
      errors.forbidden(at.path() + ".default", "must not be set " + at.noDefaults());
    }
    if (at.level() == SchemaLocation.Level.METADATA
        && schema.bool("x-kubernetes-embedded-resource")) {
      errors.forbidden(
          at.path() + ".x-kubernetes-embedded-resource",
          "must not be used inside of resource meta");
    }
  }
}
