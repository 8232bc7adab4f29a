package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.ValidationRule;
import kontiki.orchestrator.api.internal.JsonFields;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import org.jspecify.annotations.Nullable;

/**
 * Validates the CEL rules that a CRD schema declares, with the same messages as kube-apiserver
 * (apiextensions-apiserver, pkg/apis/apiextensions/validation). Pure.
 */
final class CelRuleDefinitionValidator {
  private static final List<String> REASONS =
      List.of(
          "FieldValueRequired", "FieldValueForbidden", "FieldValueInvalid", "FieldValueDuplicate");

  /** The estimated cost limits for one rule and for all rules of a schema. */
  private static final double COST_LIMIT = 10_000_000;

  private static final double TOTAL_COST_LIMIT = 100_000_000;

  private final List<FieldError> errors = new ArrayList<>();
  private double totalCost;

  /** False in the first pass, which checks the rules' fields and must succeed before compiling. */
  private final boolean compileRules;

  private CelRuleDefinitionValidator(boolean compileRules) {
    this.compileRules = compileRules;
  }

  /**
   * @param schema a schema that has passed structural validation
   */
  static List<FieldError> check(JsonObject schema, String path) {
    if (!schema.toString().contains("\"" + ValidationRuleTree.KEY + "\"")) {
      return List.of();
    }
    CelRuleDefinitionValidator fieldPass = new CelRuleDefinitionValidator(false);
    fieldPass.visitSchema(schema, schema, new SchemaLocation(path, true, null, 1));
    if (!fieldPass.errors.isEmpty()) {
      return fieldPass.errors;
    }
    CelRuleDefinitionValidator compilePass = new CelRuleDefinitionValidator(true);
    compilePass.visitSchema(schema, schema, new SchemaLocation(path, true, null, 1));
    if (compilePass.totalCost > TOTAL_COST_LIMIT) {
      String subject =
          "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
      compilePass.addCostError(path, subject, compilePass.totalCost / TOTAL_COST_LIMIT);
    }
    return compilePass.errors;
  }

  /**
   * The position of a nested schema.
   *
   * @param uncorrelated the path of an enclosing list whose items cannot be correlated with their
   *     old values, or null
   * @param times the maximum number of values of this schema in one object, or negative if
   *     unbounded
   */
  private record SchemaLocation(
      String path, boolean isResource, @Nullable String uncorrelated, long times) {
    /**
     * @param maxCount the maximum number of children in one parent value, or null if unbounded
     */
    SchemaLocation child(JsonObject schema, String step, @Nullable Long maxCount) {
      boolean embedded = schema.bool("x-kubernetes-embedded-resource");
      long all = times < 0 || maxCount == null ? -1 : times * maxCount;
      return new SchemaLocation(path + step, embedded, uncorrelated, all);
    }

    SchemaLocation items(JsonObject list, JsonObject item) {
      boolean known = list.string("x-kubernetes-list-type", "").equals("map");
      SchemaLocation child = child(item, ".items", list.integer("maxItems"));
      return known || uncorrelated != null
          ? child
          : new SchemaLocation(child.path, child.isResource, path, child.times);
    }
  }

  /**
   * @param ruleSource the schema that declares the rules: {@code schema} itself or an entry of its
   *     {@code allOf}
   * @param schema the structural schema of the value
   */
  private void visitSchema(JsonObject ruleSource, JsonObject schema, SchemaLocation location) {
    List<JsonObject> rules = ruleSource.objects(ValidationRuleTree.KEY);
    ValidationRule.Scope scope =
        rules.isEmpty() || !compileRules
            ? null
            : new ValidationRule.Scope(schema, location.isResource());
    for (int i = 0; i < rules.size(); i++) {
      String rulePath = location.path() + "." + ValidationRuleTree.KEY + "[" + i + "]";
      if (scope == null) {
        checkRuleFields(rules.get(i), schema, rulePath);
      } else {
        checkExpression(rules.get(i), scope, rulePath, location);
      }
    }
    JsonObject properties = JsonFields.objectOrEmpty(ruleSource, "properties");
    for (String name : properties.keys()) {
      JsonObject property = schema.objectAt("properties", name);
      JsonObject childSource = properties.object(name);
      if (property != null && childSource != null) {
        visitSchema(
            childSource, property, location.child(property, ".properties[" + name + "]", 1L));
      }
    }
    JsonObject values = schema.object("additionalProperties");
    if (values != null
        && ruleSource.get("additionalProperties") instanceof JsonObject childSource) {
      visitSchema(
          childSource,
          values,
          location.child(values, ".additionalProperties", schema.integer("maxProperties")));
    }
    JsonObject item = schema.object("items");
    if (item != null && ruleSource.get("items") instanceof JsonObject childSource) {
      visitSchema(childSource, item, location.items(schema, item));
    }
    List<JsonObject> all = ruleSource.objects("allOf");
    for (int i = 0; i < all.size(); i++) {
      String rulePath = location.path() + ".allOf[" + i + "]";
      visitSchema(
          all.get(i),
          schema,
          new SchemaLocation(
              rulePath, location.isResource(), location.uncorrelated(), location.times()));
    }
  }

  private void add(Type type, String path, @Nullable Object value, String detail) {
    errors.add(new FieldError(type, path, value, detail));
  }

  private void checkRuleFields(JsonObject rule, JsonObject schema, String rulePath) {
    String text = rule.string("rule", "").strip();
    String message = rule.string("message", "");
    if (text.isEmpty()) {
      add(Type.REQUIRED, rulePath + ".rule", null, "rule is not specified");
    } else if (!message.isEmpty() && message.isBlank()) {
      add(Type.INVALID, rulePath + ".message", message, "must be non-empty if specified");
    } else if (message.strip().contains("\n")) {
      add(Type.INVALID, rulePath + ".message", message, "must not contain line breaks");
    } else if (text.contains("\n") && message.isBlank()) {
      String errorMessage = "message must be specified if rule contains line breaks";
      add(Type.REQUIRED, rulePath + ".message", null, errorMessage);
    }
    String expression = rule.string("messageExpression", "");
    if (!expression.isEmpty() && expression.isBlank()) {
      String errorMessage = "messageExpression must be non-empty if specified";
      add(Type.REQUIRED, rulePath + ".messageExpression", null, errorMessage);
    }
    String reason = rule.string("reason", "");
    if (!reason.isEmpty() && !REASONS.contains(reason)) {
      String known = String.join(", ", REASONS.stream().sorted().map(Json::writeText).toList());
      add(Type.NOT_SUPPORTED, rulePath + ".reason", reason, "supported values: " + known);
    }
    String path = rule.string("fieldPath", "");
    if (!path.isEmpty() && path.isBlank()) {
      add(Type.INVALID, rulePath + ".fieldPath", path, "must be non-empty if specified");
    } else if (path.contains("\n")) {
      add(Type.INVALID, rulePath + ".fieldPath", path, "must not contain line breaks");
    } else if (!path.isEmpty() && RuleFieldPathResolver.resolve(schema, path) == null) {
      add(Type.INVALID, rulePath + ".fieldPath", path, "must be a valid path");
    }
  }

  private void checkExpression(
      JsonObject source, ValidationRule.Scope scope, String rulePath, SchemaLocation location) {
    ValidationRule rule;
    try {
      rule = scope.rule(source);
    } catch (CompilationException invalid) {
      add(Type.INVALID, rulePath + ".rule", source, invalid.getMessage());
      return;
    }
    double cost = scope.cost(rule, location.times());
    totalCost += cost;
    if (cost > COST_LIMIT) {
      addCostError(rulePath + ".rule", "estimated rule cost", cost / COST_LIMIT);
    }
    try {
      scope.withMessage(rule);
    } catch (CompilationException invalid) {
      add(Type.INVALID, rulePath + ".messageExpression", source, invalid.getMessage());
    }
    String uncorrelated = location.uncorrelated();
    if (rule.usesOldSelf() && uncorrelated != null) {
      String errorMessage =
          "oldSelf cannot be used on the uncorrelatable portion of the schema within ";
      add(Type.INVALID, rulePath + ".rule", source.string("rule"), errorMessage + uncorrelated);
    } else if (!rule.usesOldSelf() && source.get("optionalOldSelf") != null) {
      String errorMessage = "may not be set if oldSelf is not used in rule";
      add(Type.INVALID, rulePath + ".optionalOldSelf", source.get("optionalOldSelf"), errorMessage);
    }
  }

  private void addCostError(String path, String subject, double factor) {
    String times =
        factor > 100
            ? "more than 100x"
            : String.format(Locale.ROOT, factor < 1.5 ? "%fx" : "%.1fx", factor);
    add(
        Type.FORBIDDEN,
        path,
        null,
        String.format(
            "%s exceeds budget by factor of %s (try simplifying the rule, or adding maxItems,"
                + " maxProperties, and maxLength where arrays, maps, and strings are declared)",
            subject, times));
  }
}
