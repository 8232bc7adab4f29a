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
public final class JoinedDocuments {
  private static final String DEFINITION = "#/definitions/";
  private static final String PARAMETER = "#/parameters/";

  /**
   * The fields to keep, by the kind of object that contains them. Schemas are filtered separately.
   */
  private static final Map<String, Set<String>> KEPT =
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
  private final JsonObject theirs;
  private final JsonObject shared;
  private final Deque<String> wanted = new ArrayDeque<>();

  private JoinedDocuments(JsonObject document, JsonObject other) {
    this.definitions = document.ensureObject("definitions");
    this.theirs = part(other, "definitions");
    this.shared = part(other, "parameters");
  }

  private static JsonObject part(JsonObject object, String key) {
    JsonObject part = object.object(key);
    return part == null ? new JsonObject() : part;
  }

  /**
   * Adds the paths of a group version and the types that they reference.
   *
   * @param document a document from {@link OpenApi#v2}, which is modified
   * @param other the document of the aggregated server that serves this version
   */
  public static void join(JsonObject document, JsonObject other, GroupVersion version) {
    new JoinedDocuments(document, other).join(document, part(other, "paths"), version.path() + "/");
  }

  private void join(JsonObject document, JsonObject paths, String prefix) {
    JsonObject all = document.ensureObject("paths");
    for (String path : paths.keys()) {
      JsonObject item = paths.object(path);
      if (item != null && path.startsWith(prefix)) {
        all.put(path, path(item));
      }
    }
    for (String name = wanted.poll(); name != null; name = wanted.poll()) {
      JsonObject schema = theirs.object(name);
      if (schema != null && !definitions.has(name)) {
        definitions.put(name, schema(schema));
      }
    }
  }

  private JsonObject path(JsonObject item) {
    JsonObject kept = keep(item, "path");
    for (String method : kept.keys()) {
      JsonObject operation = kept.object(method);
      if (operation != null) {
        JsonObject next = keep(operation, "operation");
        next.put("parameters", parameters(operation.objects("parameters")));
        next.put("responses", responses(part(operation, "responses")));
        kept.put(method, next);
      }
    }
    if (kept.has("parameters")) {
      kept.put("parameters", parameters(item.objects("parameters")));
    }
    return kept;
  }

  /**
   * Keeps only the allowed fields that have the expected type, because a remote server may send
   * anything.
   */
  private static JsonObject keep(JsonObject object, String what) {
    Set<String> fields = KEPT.getOrDefault(what, Set.of());
    JsonObject kept = new JsonObject(object.size());
    for (String key : object.keys()) {
      Object value = object.get(key);
      boolean wanted = fields.contains(key) && isSound(key, value, Boolean.class);
      if (wanted || what.equals("operation") && key.startsWith("x-")) {
        kept.put(key, value);
      }
    }
    return kept;
  }

  /**
   * @param required the expected type of {@code required} in this context
   */
  private static boolean isSound(String key, @Nullable Object value, Class<?> required) {
    return switch (key) {
      case "description", "operationId", "name", "in", "type", "format", "$ref" ->
          value instanceof String;
      case "uniqueItems" -> value instanceof Boolean;
      case "required" -> required.isInstance(value);
      case "tags", "produces", "consumes", "schemes", "parameters" -> value instanceof JsonArray;
      default -> key.startsWith("x-") || value instanceof JsonObject;
    };
  }

  private JsonArray parameters(Iterable<JsonObject> parameters) {
    JsonArray kept = new JsonArray();
    for (JsonObject each : parameters) {
      String reference = each.string("$ref", "");
      JsonObject parameter =
          reference.startsWith(PARAMETER)
              ? part(shared, reference.substring(PARAMETER.length()))
              : each;
      switch (parameter.string("in", "")) {
        case "body" -> kept.append(withSchema(keep(parameter, "body")));
        case "query" -> kept.append(keep(parameter, "query"));
        case "path" -> kept.append(keep(parameter, "path parameter"));
        default -> {
          // Kubernetes APIs do not use header or form parameters.
        }
      }
    }
    return kept;
  }

  private JsonObject responses(JsonObject responses) {
    JsonObject kept = new JsonObject(responses.size());
    for (String code : responses.keys()) {
      kept.put(code, withSchema(keep(part(responses, code), "response")));
    }
    return kept;
  }

  private JsonObject withSchema(JsonObject holder) {
    JsonObject schema = holder.object("schema");
    return schema == null ? holder : holder.put("schema", schema(schema));
  }

  private JsonObject schema(JsonObject schema) {
    return sound(CustomSchemas.plain(schema));
  }

  /**
   * Returns the schema without fields of the wrong type, and records the types that it references.
   */
  private JsonObject sound(JsonObject schema) {
    JsonObject sound = new JsonObject(schema.size());
    for (String key : schema.keys()) {
      Object value = schema.get(key);
      if (!isSound(key, value, JsonArray.class)) {
        continue;
      }
      if (value instanceof JsonObject part && !key.startsWith("x-")) {
        sound.put(key, key.equals("properties") ? properties(part) : sound(part));
      } else {
        sound.put(key, value);
      }
    }
    String reference = sound.string("$ref", "");
    if (reference.startsWith(DEFINITION)) {
      wanted.add(reference.substring(DEFINITION.length()));
    }
    return sound;
  }

  private JsonObject properties(JsonObject properties) {
    JsonObject sound = new JsonObject(properties.size());
    properties.forEach((name, schema) -> {
      if (schema instanceof JsonObject part) {
        sound.put(name, sound(part));
      }
    });
    return sound;
  }
}
