package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.ValidationRule;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The {@code x-kubernetes-validations} of a schema, as a tree that contains only the nodes with
 * rules at or below them. Rules are compiled lazily for the first object and then cached. Otherwise
 * immutable, and thread-safe.
 */
final class ValidationRuleTree {
  static final String KEY = "x-kubernetes-validations";

  private final JsonObject schema;
  private final boolean isResource;
  private final List<JsonObject> rules;
  private final Map<String, ValidationRuleTree> properties = new LinkedHashMap<>();
  private final @Nullable ValidationRuleTree additional;
  private final @Nullable ValidationRuleTree items;
  private volatile @Nullable List<ValidationRule> compiled;

  /**
   * @param allOfSchemas further schemas for the same value, from an {@code allOf} at this level or
   *     above
   */
  private ValidationRuleTree(JsonObject schema, List<JsonObject> allOfSchemas, boolean isResource) {
    this.schema = schema;
    this.isResource = isResource;
    List<JsonObject> all = new ArrayList<>();
    all.add(schema);
    all.addAll(allOfSchemas);
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).objects("allOf"));
    }
    this.rules = all.stream().flatMap(each -> each.objects(KEY).stream()).toList();
    JsonObject declared = schema.objectOrEmpty("properties");
    for (String name : declared.keys()) {
      List<JsonObject> childSchemas = childSchemas(all, "properties", name);
      ValidationRuleTree child = of(declared.object(name), childSchemas);
      if (child != null) {
        properties.put(name, child);
      }
    }
    this.additional =
        of(schema.object("additionalProperties"), childSchemas(all, "additionalProperties"));
    this.items = of(schema.object("items"), childSchemas(all, "items"));
  }

  /** Returns the schemas that the allOf entries declare for one child. */
  private static List<JsonObject> childSchemas(List<JsonObject> all, String... path) {
    List<JsonObject> childSchemas = new ArrayList<>();
    for (JsonObject each : all.subList(1, all.size())) {
      JsonObject child = each.objectAt(path);
      if (child != null) {
        childSchemas.add(child);
      }
    }
    return childSchemas;
  }

  private static @Nullable ValidationRuleTree of(
      @Nullable JsonObject schema, List<JsonObject> allOfSchemas) {
    if (schema == null) {
      return null;
    }
    ValidationRuleTree tree =
        new ValidationRuleTree(schema, allOfSchemas, schema.bool("x-kubernetes-embedded-resource"));
    boolean empty =
        tree.rules.isEmpty()
            && tree.properties.isEmpty()
            && tree.additional == null
            && tree.items == null;
    return empty ? null : tree;
  }

  /**
   * Builds the tree for a schema, or returns null if the schema has no rules.
   *
   * @param schema a JSONSchemaProps, which must not be modified afterwards
   * @param isResource whether the schema describes a whole resource, with a kind and a name
   */
  static @Nullable ValidationRuleTree of(JsonObject schema, boolean isResource) {
    return schema.toString().contains("\"" + KEY + "\"")
        ? new ValidationRuleTree(schema, List.of(), isResource)
        : null;
  }

  /**
   * Returns the compiled rules of this node.
   *
   * @throws CompilationException if a rule is invalid, which CRD validation normally prevents
   */
  List<ValidationRule> rules() {
    List<ValidationRule> known = compiled;
    if (known == null) {
      known = rules.isEmpty() ? List.of() : compile();
      compiled = known;
    }
    return known;
  }

  private List<ValidationRule> compile() {
    ValidationRule.Scope scope = new ValidationRule.Scope(schema, isResource);
    return rules.stream().map(rule -> scope.withMessage(scope.rule(rule))).toList();
  }

  JsonObject schema() {
    return schema;
  }

  /** Returns the subtree for a key, or null if it has no rules. */
  @Nullable ValidationRuleTree child(String key) {
    return properties.getOrDefault(key, additional);
  }

  /** Returns whether a key is a declared property rather than a map key. */
  boolean isProperty(String key) {
    return properties.containsKey(key);
  }

  @Nullable ValidationRuleTree items() {
    return items;
  }
}
