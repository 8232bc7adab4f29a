package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.ValidationRule;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import org.jspecify.annotations.Nullable;

/**
 * Validates the CEL rules that a CRD schema declares, with the same messages as kube-apiserver
 * (apiextensions-apiserver, pkg/apis/apiextensions/validation). Pure.
 */
final class RuleChecks {
  private static final List<String> REASONS =
      List.of(
          "FieldValueRequired", "FieldValueForbidden", "FieldValueInvalid", "FieldValueDuplicate");

  /** The estimated cost limits for one rule and for all rules of a schema. */
  private static final double COST_LIMIT = 10_000_000;

  private static final double TOTAL_LIMIT = 100_000_000;

  private final List<FieldError> errors = new ArrayList<>();
  private double total;

  /**
   * False in the first pass, which checks the rules' fields. Rules are compiled only if that pass
   * succeeds.
   */
  private final boolean compiles;

  private RuleChecks(boolean compiles) {
    this.compiles = compiles;
  }

  /**
   * @param schema a schema that has passed structural validation
   */
  static List<FieldError> check(JsonObject schema, String path) {
    if (!schema.toString().contains("\"" + RuleTree.KEY + "\"")) {
      return List.of();
    }
    RuleChecks forms = new RuleChecks(false);
    forms.schema(schema, schema, new Place(path, true, null, 1));
    if (!forms.errors.isEmpty()) {
      return forms.errors;
    }
    RuleChecks expressions = new RuleChecks(true);
    expressions.schema(schema, schema, new Place(path, true, null, 1));
    if (expressions.total > TOTAL_LIMIT) {
      String what =
          "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
      expressions.tooCostly(path, what, expressions.total / TOTAL_LIMIT);
    }
    return expressions.errors;
  }

  /**
   * The position of a nested schema.
   *
   * @param uncorrelated the path of an enclosing list whose items cannot be correlated with their
   *     old values, or null
   * @param times the maximum number of values of this schema in one object, or negative if
   *     unbounded
   */
  private record Place(String path, boolean isResource, @Nullable String uncorrelated, long times) {
    /**
     * @param most the maximum number of children in one parent value, or null if unbounded
     */
    Place below(JsonObject schema, String step, @Nullable Long most) {
      boolean embedded = schema.bool("x-kubernetes-embedded-resource");
      long all = times < 0 || most == null ? -1 : times * most;
      return new Place(path + step, embedded, uncorrelated, all);
    }

    Place items(JsonObject list, JsonObject item) {
      boolean known = list.string("x-kubernetes-list-type", "").equals("map");
      Place below = below(item, ".items", list.integer("maxItems"));
      return known || uncorrelated != null
          ? below
          : new Place(below.path, below.isResource, path, below.times);
    }
  }

  /**
   * @param said the schema that declares the rules: {@code schema} itself or an entry of its {@code
   *     allOf}
   * @param schema the structural schema of the value
   */
  private void schema(JsonObject said, JsonObject schema, Place place) {
    List<JsonObject> rules = said.objects(RuleTree.KEY);
    ValidationRule.Scope scope =
        rules.isEmpty() || !compiles ? null : new ValidationRule.Scope(schema, place.isResource());
    for (int i = 0; i < rules.size(); i++) {
      String at = place.path() + "." + RuleTree.KEY + "[" + i + "]";
      if (scope == null) {
        form(rules.get(i), schema, at);
      } else {
        expression(rules.get(i), scope, at, place);
      }
    }
    JsonObject properties = said.object("properties");
    JsonObject described = schema.object("properties");
    for (String name : properties == null ? List.<String>of() : properties.keys()) {
      JsonObject property = described == null ? null : described.object(name);
      JsonObject more = properties == null ? null : properties.object(name);
      if (property != null && more != null) {
        schema(more, property, place.below(property, ".properties[" + name + "]", 1L));
      }
    }
    JsonObject values = schema.object("additionalProperties");
    if (values != null && said.get("additionalProperties") instanceof JsonObject more) {
      schema(
          more,
          values,
          place.below(values, ".additionalProperties", schema.integer("maxProperties")));
    }
    JsonObject item = schema.object("items");
    if (item != null && said.get("items") instanceof JsonObject more) {
      schema(more, item, place.items(schema, item));
    }
    List<JsonObject> all = said.objects("allOf");
    for (int i = 0; i < all.size(); i++) {
      String at = place.path() + ".allOf[" + i + "]";
      schema(
          all.get(i),
          schema,
          new Place(at, place.isResource(), place.uncorrelated(), place.times()));
    }
  }

  private void add(Type type, String path, @Nullable Object value, String detail) {
    errors.add(new FieldError(type, path, value, detail));
  }

  private void form(JsonObject rule, JsonObject schema, String at) {
    String text = rule.string("rule", "").strip();
    String message = rule.string("message", "");
    if (text.isEmpty()) {
      add(Type.REQUIRED, at + ".rule", null, "rule is not specified");
    } else if (!message.isEmpty() && message.isBlank()) {
      add(Type.INVALID, at + ".message", message, "must be non-empty if specified");
    } else if (message.strip().contains("\n")) {
      add(Type.INVALID, at + ".message", message, "must not contain line breaks");
    } else if (text.contains("\n") && message.isBlank()) {
      String words = "message must be specified if rule contains line breaks";
      add(Type.REQUIRED, at + ".message", null, words);
    }
    String expression = rule.string("messageExpression", "");
    if (!expression.isEmpty() && expression.isBlank()) {
      String words = "messageExpression must be non-empty if specified";
      add(Type.REQUIRED, at + ".messageExpression", null, words);
    }
    String reason = rule.string("reason", "");
    if (!reason.isEmpty() && !REASONS.contains(reason)) {
      String known = String.join(", ", REASONS.stream().sorted().map(Json::writeText).toList());
      add(Type.NOT_SUPPORTED, at + ".reason", reason, "supported values: " + known);
    }
    String path = rule.string("fieldPath", "");
    if (!path.isEmpty() && path.isBlank()) {
      add(Type.INVALID, at + ".fieldPath", path, "must be non-empty if specified");
    } else if (path.contains("\n")) {
      add(Type.INVALID, at + ".fieldPath", path, "must not contain line breaks");
    } else if (!path.isEmpty() && RulePath.resolve(schema, path) == null) {
      add(Type.INVALID, at + ".fieldPath", path, "must be a valid path");
    }
  }

  private void expression(JsonObject source, ValidationRule.Scope scope, String at, Place place) {
    ValidationRule rule;
    try {
      rule = scope.rule(source);
    } catch (CompilationException wrong) {
      add(Type.INVALID, at + ".rule", source, wrong.getMessage());
      return;
    }
    double cost = scope.cost(rule, place.times());
    total += cost;
    if (cost > COST_LIMIT) {
      tooCostly(at + ".rule", "estimated rule cost", cost / COST_LIMIT);
    }
    try {
      scope.withMessage(rule);
    } catch (CompilationException wrong) {
      add(Type.INVALID, at + ".messageExpression", source, wrong.getMessage());
    }
    String uncorrelated = place.uncorrelated();
    if (rule.usesOldSelf() && uncorrelated != null) {
      String words = "oldSelf cannot be used on the uncorrelatable portion of the schema within ";
      add(Type.INVALID, at + ".rule", source.string("rule"), words + uncorrelated);
    } else if (!rule.usesOldSelf() && source.get("optionalOldSelf") != null) {
      String words = "may not be set if oldSelf is not used in rule";
      add(Type.INVALID, at + ".optionalOldSelf", source.get("optionalOldSelf"), words);
    }
  }

  private void tooCostly(String path, String what, double factor) {
    String times =
        factor > 100
            ? "more than 100x"
            : String.format(Locale.ROOT, factor < 1.5 ? "%fx" : "%.1fx", factor);
    add(
        Type.FORBIDDEN,
        path,
        null,
        what
            + " exceeds budget by factor of "
            + times
            + " (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where"
            + " arrays, maps, and strings are declared)");
  }
}
