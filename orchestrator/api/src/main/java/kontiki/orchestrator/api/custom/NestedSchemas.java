package kontiki.orchestrator.api.custom;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.JsonObject;

/** Lists the schemas that are nested in a JSONSchemaProps. Pure. */
final class NestedSchemas {
  private NestedSchemas() {}

  /** Returns the schemas under {@code properties} by name. */
  static Map<String, JsonObject> properties(JsonObject schema) {
    Map<String, JsonObject> properties = new LinkedHashMap<>();
    schema
        .objectOrEmpty("properties")
        .forEach((name, value) -> {
          if (value instanceof JsonObject property) {
            properties.put(name, property);
          }
        });
    return properties;
  }

  /** Returns the schemas under the logical junctors by relative path, such as {@code .anyOf[0]}. */
  static Map<String, JsonObject> junctors(JsonObject schema) {
    Map<String, JsonObject> junctors = new LinkedHashMap<>();
    for (String key : List.of("allOf", "anyOf", "oneOf")) {
      List<JsonObject> choices = schema.objects(key);
      for (int i = 0; i < choices.size(); i++) {
        junctors.put("." + key + "[" + i + "]", choices.get(i));
      }
    }
    if (schema.get("not") instanceof JsonObject not) {
      junctors.put(".not", not);
    }
    return junctors;
  }

  /** Visits a schema and all schemas in it. */
  static void visit(JsonObject schema, Consumer<JsonObject> visitor) {
    visitor.accept(schema);
    for (String key : List.of("items", "additionalProperties")) {
      if (schema.get(key) instanceof JsonObject child) {
        visit(child, visitor);
      }
    }
    junctors(schema).values().forEach(child -> visit(child, visitor));
    properties(schema).values().forEach(child -> visit(child, visitor));
  }
}
