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
final class CrdOpenApiSchemas {
  private static final String API_VERSION =
      "APIVersion defines the versioned schema of this representation of an object.";
  private static final String KIND =
      "Kind is a string value representing the REST resource this object represents.";

  /** The keywords that are kept in v2 schemas, in addition to extensions. */
  private static final Set<String> V2_KEYWORDS =
      Set.of("description", "type", "format", "required", "$ref");

  private CrdOpenApiSchemas() {}

  static JsonObject object(
      ResourceType type, StructuralSchema schema, JsonObject metadata, boolean v3) {
    JsonObject document = v3 ? schema.source().deepCopy() : toV2(schema.source());
    boolean preservesUnknown = schema.preservesUnknownFields() && !v3;
    if (!preservesUnknown) {
      JsonObject properties = document.ensureObject("properties");
      properties.put("apiVersion", stringProperty(API_VERSION));
      properties.put("kind", stringProperty(KIND));
      properties.put("metadata", v3 ? JsonObject.of("allOf", List.of(metadata)) : metadata);
    }
    document.put("type", "object");
    return withGroupVersionKind(document, type, type.kind());
  }

  static JsonObject list(ResourceType type, JsonObject item, JsonObject metadata) {
    JsonObject properties =
        new JsonObject()
            .put("apiVersion", stringProperty(API_VERSION))
            .put("items", JsonObject.of("type", "array", "items", item))
            .put("kind", stringProperty(KIND))
            .put("metadata", metadata);
    JsonObject document =
        new JsonObject()
            .put("description", type.listKind() + " is a list of " + type.kind())
            .put("required", List.of("items"))
            .put("type", "object")
            .put("properties", properties);
    return withGroupVersionKind(document, type, type.listKind());
  }

  private static JsonObject stringProperty(String description) {
    return JsonObject.of("description", description, "type", "string");
  }

  private static JsonObject withGroupVersionKind(
      JsonObject document, ResourceType type, String kind) {
    JsonObject one = JsonObject.of("group", type.group(), "kind", kind, "version", type.version());
    return document.put("x-kubernetes-group-version-kind", List.of(one));
  }

  /** Converts any schema to an OpenAPI v2 schema. */
  static JsonObject toV2(JsonObject schema) {
    JsonObject result = new JsonObject();
    boolean preservesUnknown = schema.bool("x-kubernetes-preserve-unknown-fields");
    boolean untyped = schema.bool("nullable") || schema.bool("x-kubernetes-int-or-string");
    for (int i = 0; i < schema.size(); i++) {
      String key = schema.keyAt(i);
      Object value = schema.valueAt(i);
      boolean isExtension =
          key.startsWith("x-kubernetes-") && !key.equals("x-kubernetes-validations");
      if (isExtension || V2_KEYWORDS.contains(key) && !(untyped && !key.equals("description"))) {
        result.put(key, value);
      } else if (!preservesUnknown && !untyped) {
        convertChild(result, key, value);
      }
    }
    return result;
  }

  /** Converts nested schemas, dropping junctors and value constraints, which v2 cannot express. */
  private static void convertChild(JsonObject result, String key, @Nullable Object value) {
    if (!(value instanceof JsonObject child)) {
      return;
    }
    if (key.equals("items") || key.equals("additionalProperties")) {
      result.put(key, toV2(child));
    } else if (key.equals("properties")) {
      JsonObject properties = new JsonObject(child.size());
      for (String name : child.keys()) {
        JsonObject schema = child.object(name);
        properties.append(name, schema == null ? new JsonObject() : toV2(schema));
      }
      result.put(key, properties);
    }
  }
}
