package kontiki.orchestrator.api.openapi;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Merges the OpenAPI v2 document of an aggregated API server into this server's. Only constructs
 * that this server's documents use are kept, so that every client can read the result as JSON and
 * as protobuf. A type that both documents define is a shared Kubernetes type, and the local
 * definition wins.
 */
public final class OpenApiV2Merger {
  private static final String DEFINITION = "#/definitions/";
  private static final String PARAMETER = "#/parameters/";

  /** The fields to keep, by the kind of their enclosing object. Schemas are filtered separately. */
  private static final Map<String, Set<String>> ALLOWED_FIELDS =
      Map.of(
          "path",
          Set.of("get", "put", "post", "delete", "patch", "parameters"),
          "operation",
          Set.of(
              "tags",
              "description",
              "operationId",
              "produces",
              "consumes",
              "parameters",
              "responses",
              "schemes"),
          "body",
          Set.of("name", "in", "required", "schema"),
          "query",
          Set.of("name", "in", "description", "type", "uniqueItems"),
          "path parameter",
          Set.of("name", "in", "description", "type", "uniqueItems", "required"),
          "response",
          Set.of("description", "schema"));

  private final JsonObject definitions;
  private final JsonObject remoteDefinitions;
  private final JsonObject remoteParameters;
  private final Deque<String> referenced = new ArrayDeque<>();

  private OpenApiV2Merger(JsonObject document, JsonObject other) {
    this.definitions = document.ensureObject("definitions");
    this.remoteDefinitions = other.objectOrEmpty("definitions");
    this.remoteParameters = other.objectOrEmpty("parameters");
  }

  /**
   * Adds the paths of a group version and the types that they reference.
   *
   * @param document a document from {@link OpenApi#v2}, which is modified
   * @param other the document of the aggregated server that serves this version
   */
  public static void merge(JsonObject document, JsonObject other, GroupVersion version) {
    new OpenApiV2Merger(document, other)
        .join(document, other.objectOrEmpty("paths"), version.path() + "/");
  }

  private void join(JsonObject document, JsonObject paths, String prefix) {
    JsonObject all = document.ensureObject("paths");
    for (String path : paths.keys()) {
      JsonObject item = paths.object(path);
      if (item != null && path.startsWith(prefix)) {
        all.put(path, path(item));
      }
    }
    for (String name = referenced.poll(); name != null; name = referenced.poll()) {
      JsonObject schema = remoteDefinitions.object(name);
      if (schema != null && !definitions.has(name)) {
        definitions.put(name, schema(schema));
      }
    }
  }

  private JsonObject path(JsonObject item) {
    JsonObject filtered = filterFields(item, "path");
    for (String method : filtered.keys()) {
      JsonObject operation = filtered.object(method);
      if (operation != null) {
        JsonObject next = filterFields(operation, "operation");
        next.put("parameters", parameters(operation.objects("parameters")));
        next.put("responses", responses(operation.objectOrEmpty("responses")));
        filtered.put(method, next);
      }
    }
    if (filtered.has("parameters")) {
      filtered.put("parameters", parameters(item.objects("parameters")));
    }
    return filtered;
  }

  /** Keeps only allowed fields of the expected type, since a remote server may send anything. */
  private static JsonObject filterFields(JsonObject object, String section) {
    Set<String> fields = ALLOWED_FIELDS.getOrDefault(section, Set.of());
    JsonObject filtered = new JsonObject(object.size());
    for (String key : object.keys()) {
      Object value = object.get(key);
      boolean referenced = fields.contains(key) && hasValidType(key, value, Boolean.class);
      if (referenced || section.equals("operation") && key.startsWith("x-")) {
        filtered.put(key, value);
      }
    }
    return filtered;
  }

  /**
   * @param requiredType the expected type of {@code required} in this context
   */
  private static boolean hasValidType(String key, @Nullable Object value, Class<?> requiredType) {
    return switch (key) {
      case "description", "operationId", "name", "in", "type", "format", "$ref" ->
          value instanceof String;
      case "uniqueItems" -> value instanceof Boolean;
      case "required" -> requiredType.isInstance(value);
      case "tags", "produces", "consumes", "schemes", "parameters" -> value instanceof JsonArray;
      default -> key.startsWith("x-") || value instanceof JsonObject;
    };
  }

  private JsonArray parameters(Iterable<JsonObject> parameters) {
    JsonArray filtered = new JsonArray();
    for (JsonObject each : parameters) {
      String reference = each.string("$ref", "");
      JsonObject parameter =
          reference.startsWith(PARAMETER)
              ? remoteParameters.objectOrEmpty(reference.substring(PARAMETER.length()))
              : each;
      switch (parameter.string("in", "")) {
        case "body" -> filtered.append(withSchema(filterFields(parameter, "body")));
        case "query" -> filtered.append(filterFields(parameter, "query"));
        case "path" -> filtered.append(filterFields(parameter, "path parameter"));
        default -> {
          // Kubernetes APIs do not use header or form parameters.
        }
      }
    }
    return filtered;
  }

  private JsonObject responses(JsonObject responses) {
    JsonObject filtered = new JsonObject(responses.size());
    for (String code : responses.keys()) {
      filtered.put(code, withSchema(filterFields(responses.objectOrEmpty(code), "response")));
    }
    return filtered;
  }

  private JsonObject withSchema(JsonObject holder) {
    JsonObject schema = holder.object("schema");
    return schema == null ? holder : holder.put("schema", schema(schema));
  }

  private JsonObject schema(JsonObject schema) {
    return sanitize(CrdOpenApiSchemas.toV2(schema));
  }

  /** Returns the schema without wrongly typed fields, and records the types it references. */
  private JsonObject sanitize(JsonObject schema) {
    JsonObject sanitized = new JsonObject(schema.size());
    for (String key : schema.keys()) {
      Object value = schema.get(key);
      if (!hasValidType(key, value, JsonArray.class)) {
        continue;
      }
      if (value instanceof JsonObject child && !key.startsWith("x-")) {
        sanitized.put(key, key.equals("properties") ? properties(child) : sanitize(child));
      } else {
        sanitized.put(key, value);
      }
    }
    String reference = sanitized.string("$ref", "");
    if (reference.startsWith(DEFINITION)) {
      referenced.add(reference.substring(DEFINITION.length()));
    }
    return sanitized;
  }

  private JsonObject properties(JsonObject properties) {
    JsonObject sanitized = new JsonObject(properties.size());
    properties.forEach((name, schema) -> {
      if (schema instanceof JsonObject child) {
        sanitized.put(name, sanitize(child));
      }
    });
    return sanitized;
  }
}
