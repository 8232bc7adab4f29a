package kontiki.orchestrator.api.openapi;

import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.StructuralSchema;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Builds the OpenAPI schemas of custom resources. OpenAPI v3 uses the CRD's schema as is, and v2
 * omits what it cannot express (apiextensions-apiserver, pkg/controller/openapi/v2).
 */
final class CustomSchemas {
  private static final String API_VERSION =
      "APIVersion defines the versioned schema of this representation of an object.";
  private static final String KIND =
      "Kind is a string value representing the REST resource this object represents.";

  /** The keywords that are kept in v2 schemas, in addition to extensions. */
  private static final Set<String> PLAIN =
      Set.of("description", "type", "format", "required", "$ref");

  private CustomSchemas() {}

  static JsonObject object(
      ResourceType type, StructuralSchema schema, JsonObject metadata, boolean v3) {
    JsonObject document = v3 ? schema.source().deepCopy() : plain(schema.source());
    boolean open = schema.preservesUnknownFields() && !v3;
    if (!open) {
      JsonObject properties = document.ensureObject("properties");
      properties.put("apiVersion", text(API_VERSION));
      properties.put("kind", text(KIND));
      properties.put("metadata", v3 ? JsonObject.of("allOf", List.of(metadata)) : metadata);
    }
    document.put("type", "object");
    return kind(document, type, type.kind());
  }

  static JsonObject list(ResourceType type, JsonObject item, JsonObject metadata) {
    JsonObject properties =
        JsonObject.of(
            "apiVersion",
            text(API_VERSION),
            "items",
            JsonObject.of("type", "array", "items", item),
            "kind",
            text(KIND),
            "metadata",
            metadata);
    JsonObject document =
        JsonObject.of(
            "description",
            type.listKind() + " is a list of " + type.kind(),
            "required",
            List.of("items"),
            "type",
            "object",
            "properties",
            properties);
    return kind(document, type, type.listKind());
  }

  private static JsonObject text(String description) {
    return JsonObject.of("description", description, "type", "string");
  }

  private static JsonObject kind(JsonObject document, ResourceType type, String kind) {
    JsonObject one = JsonObject.of("group", type.group(), "kind", kind, "version", type.version());
    return document.put("x-kubernetes-group-version-kind", List.of(one));
  }

  /** Converts any schema to an OpenAPI v2 schema. */
  static JsonObject plain(JsonObject schema) {
    JsonObject plain = new JsonObject();
    boolean open = schema.bool("x-kubernetes-preserve-unknown-fields");
    boolean anything = schema.bool("nullable") || schema.bool("x-kubernetes-int-or-string");
    for (int i = 0; i < schema.size(); i++) {
      String key = schema.keyAt(i);
      Object value = schema.valueAt(i);
      boolean kept = key.startsWith("x-kubernetes-") && !key.equals("x-kubernetes-validations");
      if (kept || PLAIN.contains(key) && !(anything && !key.equals("description"))) {
        plain.put(key, value);
      } else if (!open && !anything) {
        part(plain, key, value);
      }
    }
    return plain;
  }

  /**
   * Converts nested schemas. Junctors and value constraints cannot be expressed in v2 and are
   * dropped.
   */
  private static void part(JsonObject plain, String key, @Nullable Object value) {
    if (!(value instanceof JsonObject part)) {
      return;
    }
    if (key.equals("items") || key.equals("additionalProperties")) {
      plain.put(key, plain(part));
    } else if (key.equals("properties")) {
      JsonObject properties = new JsonObject(part.size());
      for (String name : part.keys()) {
        JsonObject schema = part.object(name);
        properties.append(name, schema == null ? new JsonObject() : plain(schema));
      }
      plain.put(key, properties);
    }
  }
}
