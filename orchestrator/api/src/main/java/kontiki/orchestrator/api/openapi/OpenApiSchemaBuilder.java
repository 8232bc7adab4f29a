package kontiki.orchestrator.api.openapi;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.ListType;
import kontiki.orchestrator.api.schema.Merge;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Builds the OpenAPI v2 or v3 schemas of types and of all types that they reference. An instance
 * builds one document on one thread.
 */
final class OpenApiSchemaBuilder {
  private final boolean v3;
  private final String refPrefix;
  private final OpenApiTypeNames names;
  private final Map<String, Documentation> documentation = new HashMap<>();
  private final Map<String, JsonObject> schemas = new TreeMap<>();
  private final Deque<StructType> pending = new ArrayDeque<>();

  OpenApiSchemaBuilder(ResourceCatalog catalog, boolean v3) {
    this.v3 = v3;
    this.refPrefix = v3 ? "#/components/schemas/" : "#/definitions/";
    this.names = new OpenApiTypeNames(catalog);
  }

  /** Registers a type and returns a reference to its schema. */
  JsonObject reference(StructType type) {
    String name = OpenApiTypeNames.of(type);
    if (!schemas.containsKey(name)) {
      schemas.put(name, new JsonObject());
      pending.add(type);
    }
    return JsonObject.of("$ref", refPrefix + name);
  }

  /** Registers the kind of a resource and returns a reference to its schema. */
  JsonObject object(ResourceType type) {
    CustomVersion custom = type.custom();
    if (custom == null) {
      return reference(BuiltinSchemas.of(type));
    }
    String name = OpenApiTypeNames.of(type);
    if (!schemas.containsKey(name)) {
      JsonObject metadata = reference(BuiltinSchemas.struct("meta/v1", "ObjectMeta"));
      schemas.put(name, CrdOpenApiSchemas.object(type, custom.schema(), metadata, v3));
    }
    return JsonObject.of("$ref", refPrefix + name);
  }

  /** Registers the list kind of a resource and returns a reference to its schema. */
  JsonObject list(ResourceType type) {
    if (type.builtin()) {
      StructType list = BuiltinSchemas.forKind(type.apiVersion(), type.listKind());
      return list == null ? object(type) : reference(list);
    }
    String name = OpenApiTypeNames.of(type) + "List";
    if (!schemas.containsKey(name)) {
      JsonObject metadata = reference(BuiltinSchemas.struct("meta/v1", "ListMeta"));
      schemas.put(name, CrdOpenApiSchemas.list(type, object(type), metadata));
    }
    return JsonObject.of("$ref", refPrefix + name);
  }

  /** Registers a type without fields and returns a reference to its schema. */
  JsonObject reference(String name) {
    schemas.computeIfAbsent(name, this::simple);
    return JsonObject.of("$ref", refPrefix + name);
  }

  /** Returns the schemas of all registered and transitively referenced types, by name. */
  JsonObject all() {
    for (StructType type = pending.poll(); type != null; type = pending.poll()) {
      schemas.put(OpenApiTypeNames.of(type), struct(type));
    }
    JsonObject all = new JsonObject(schemas.size());
    schemas.forEach(all::append);
    return all;
  }

  private JsonObject simple(String name) {
    JsonObject schema = new JsonObject();
    switch (name) {
      case OpenApiTypeNames.TIME, OpenApiTypeNames.MICRO_TIME ->
          schema.put("type", "string").put("format", "date-time");
      case OpenApiTypeNames.DURATION -> schema.put("type", "string");
      case OpenApiTypeNames.QUANTITY -> {
        if (v3) {
          schema.put("oneOf", alternatives("string", "number"));
        } else {
          schema.put("type", "string");
        }
      }
      case OpenApiTypeNames.INT_OR_STRING -> {
        schema.put("format", "int-or-string");
        if (v3) {
          schema.put("oneOf", alternatives("integer", "string"));
        } else {
          schema.put("type", "string");
        }
      }
      default -> {
        schema.put("type", "object");
        if (name.equals(OpenApiTypeNames.PATCH)) {
          schema.put(
              "description",
              "Patch is provided to give a concrete name and type to the Kubernetes PATCH request"
                  + " body.");
        }
      }
    }
    return schema;
  }

  private static JsonArray alternatives(String one, String other) {
    return JsonArray.of(JsonObject.of("type", one), JsonObject.of("type", other));
  }

  private Documentation documentation(StructType type) {
    return documentation.computeIfAbsent(type.home(), Documentation::read);
  }

  private JsonObject struct(StructType type) {
    Documentation docs = documentation(type);
    JsonObject schema = new JsonObject();
    schema.putUnlessEmpty("description", docs.type(type.name()));
    JsonArray required = new JsonArray();
    JsonObject properties = new JsonObject();
    if (type.typed()) {
      addTypeMeta(properties, docs, type);
    }
    type.flat()
        .forEach((name, field) -> {
          JsonObject property = property(field, docs.field(type.name(), name));
          if (v3) {
            EnumValues.addTo(property, type, name);
          }
          properties.append(name, property);
          if (docs.required(type.name(), name)) {
            required.append(name);
          }
        });
    schema.putUnlessEmpty("properties", properties);
    schema.putUnlessEmpty("required", required);
    schema.put("type", "object");
    if (type.typed()) {
      addGroupVersionKind(schema, type);
    }
    if (type.atomic()) {
      schema.put("x-kubernetes-map-type", "atomic");
    }
    return schema;
  }

  private static void addTypeMeta(JsonObject properties, Documentation docs, StructType type) {
    for (String name : new String[] {"apiVersion", "kind"}) {
      JsonObject property = new JsonObject();
      property.putUnlessEmpty("description", docs.field(type.name(), name));
      properties.append(name, property.put("type", "string"));
    }
  }

  private void addGroupVersionKind(JsonObject schema, StructType type) {
    String version = type.home().substring(type.home().indexOf('/') + 1);
    JsonObject kind =
        JsonObject.of("group", names.group(type.home()), "kind", type.name(), "version", version);
    schema.put("x-kubernetes-group-version-kind", List.of(kind));
  }

  private JsonObject property(Field field, String description) {
    JsonObject schema = of(field.schema(), field.name());
    JsonObject property = schema;
    if (v3 && schema.has("$ref") && !description.isEmpty()) {
      property = JsonObject.of("allOf", List.of(schema));
    }
    property.putUnlessEmpty("description", description);
    addMergeExtensions(property, field.schema());
    return property;
  }

  private JsonObject of(Schema schema, String field) {
    return switch (schema.kind()) {
      case STRUCT -> reference(schema.struct());
      case MAP ->
          JsonObject.of("type", "object", "additionalProperties", of(schema.element(), field));
      case LIST -> JsonObject.of("type", "array", "items", of(schema.element(), field));
      case STRINGS -> JsonObject.of("type", "array", "items", JsonObject.of("type", "string"));
      case STRING -> JsonObject.of("type", "string");
      case BOOLEAN -> JsonObject.of("type", "boolean");
      case INT32 -> JsonObject.of("type", "integer", "format", "int32");
      case INT64 -> JsonObject.of("type", "integer", "format", "int64");
      case DOUBLE -> JsonObject.of("type", "number", "format", "double");
      case BYTES -> JsonObject.of("type", "string", "format", "byte");
      case TIME -> reference(OpenApiTypeNames.TIME);
      case MICRO_TIME -> reference(OpenApiTypeNames.MICRO_TIME);
      case DURATION -> reference(OpenApiTypeNames.DURATION);
      case QUANTITY -> reference(OpenApiTypeNames.QUANTITY);
      case INT_OR_STRING -> reference(OpenApiTypeNames.INT_OR_STRING);
      case ANY ->
          reference(field.equals("fieldsV1") ? OpenApiTypeNames.FIELDS : OpenApiTypeNames.RAW);
      case SCHEMA_OR_BOOL, SCHEMA_OR_ARRAY, SCHEMA_OR_STRINGS ->
          JsonObject.of(
              "description",
              "A JSON schema, or an alternative value that the JSON Schema specification allows.");
    };
  }

  private static void addMergeExtensions(JsonObject property, Schema schema) {
    Merge merge = schema.merge();
    boolean list = schema.kind() == Schema.Kind.LIST;
    if (list && merge != Merge.PLAIN && (merge.atomic() || merge.listType() != ListType.ATOMIC)) {
      if (merge.listType() == ListType.MAP) {
        property.put("x-kubernetes-list-map-keys", merge.listKeys());
      }
      property.put(
          "x-kubernetes-list-type",
          merge.listType() == ListType.MAP
              ? "map"
              : merge.listType() == ListType.SET ? "set" : "atomic");
    }
    if (!list && merge.atomic()) {
      property.put("x-kubernetes-map-type", "atomic");
    } else if (!list && merge != Merge.PLAIN && merge.patchStrategies().isEmpty()) {
      property.put("x-kubernetes-map-type", "granular");
    }
    property.putUnlessNull("x-kubernetes-patch-merge-key", merge.patchKey());
    if (!merge.patchStrategies().isEmpty()) {
      property.put(
          "x-kubernetes-patch-strategy",
          String.join(",", merge.patchStrategies().stream().sorted().toList()));
    }
  }
}
