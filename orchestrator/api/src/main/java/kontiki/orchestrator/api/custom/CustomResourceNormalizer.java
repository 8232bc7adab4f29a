package kontiki.orchestrator.api.custom;

import java.util.Map;
import java.util.function.Consumer;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Prunes unknown fields from custom resources and applies schema defaults (apiextensions-apiserver,
 * pkg/apiserver/schema/pruning and defaulting). Both operations modify the object in place and have
 * no other side effects.
 */
final class CustomResourceNormalizer {
  private static final Schema METADATA =
      Schema.struct(() -> BuiltinSchemas.struct("meta/v1", "ObjectMeta"));
  private static final StructuralSchema EMPTY_SCHEMA = StructuralSchema.of(new JsonObject());

  private CustomResourceNormalizer() {}

  /**
   * Removes unknown fields and converts the metadata to canonical form.
   *
   * @param unknownField receives the path of each removed field, such as {@code spec.items[0].foo}
   * @throws kontiki.orchestrator.api.schema.TypeMismatchException if the metadata is malformed
   */
  static void prune(StructuralSchema schema, JsonObject object, Consumer<String> unknownField) {
    pruneResource(schema, object, "", unknownField);
  }

  private static void pruneResource(
      StructuralSchema schema, JsonObject object, String path, Consumer<String> unknownField) {
    Object metadata = object.get("metadata");
    if (metadata != null) {
      object.put(
          "metadata",
          TypedReader.readValue(METADATA, metadata, join(path, "metadata"), unknownField));
    }
    pruneFields(schema, object, path, unknownField, true);
  }

  private static void pruneFields(
      StructuralSchema schema,
      JsonObject object,
      String path,
      Consumer<String> unknownField,
      boolean isResource) {
    for (int i = object.size() - 1; i >= 0; i--) {
      String key = object.keyAt(i);
      if (isResource
          && (key.equals("metadata") || key.equals("apiVersion") || key.equals("kind"))) {
        continue;
      }
      StructuralSchema property = schema.properties().get(key);
      if (property == null && schema.preservesUnknownFields()) {
        continue;
      }
      StructuralSchema fieldSchema = property == null ? schema.additional() : property;
      if (fieldSchema != null) {
        pruneValue(fieldSchema, object.valueAt(i), join(path, key), unknownField);
      } else {
        object.removeAt(i);
        unknownField.accept(join(path, key));
      }
    }
  }

  private static void pruneValue(
      StructuralSchema schema, @Nullable Object value, String path, Consumer<String> unknownField) {
    switch (value) {
      case JsonObject object when schema.embedsResource() ->
          pruneResource(schema, object, path, unknownField);
      case JsonObject object -> pruneFields(schema, object, path, unknownField, false);
      case JsonArray items -> {
        StructuralSchema item = schema.items();
        if (item != null || !schema.preservesUnknownFields()) {
          for (int i = 0; i < items.size(); i++) {
            pruneValue(
                item == null ? EMPTY_SCHEMA : item,
                items.get(i),
                path + "[" + i + "]",
                unknownField);
          }
        }
      }
      case null, default -> {
        // A scalar has no fields.
      }
    }
  }

  private static String join(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  /** Applies defaults. A null in a field that is not nullable is treated as absent. */
  static void fillDefaults(StructuralSchema schema, @Nullable Object value) {
    switch (value) {
      case JsonObject object -> {
        for (Map.Entry<String, StructuralSchema> property : schema.properties().entrySet()) {
          fillDefault(property.getValue(), object, property.getKey());
        }
        for (String key : object.keys()) {
          StructuralSchema fieldSchema = schema.properties().getOrDefault(key, schema.additional());
          if (fieldSchema != null) {
            fillDefaults(fieldSchema, object.get(key));
          }
        }
      }
      case JsonArray items -> {
        StructuralSchema item = schema.items();
        if (item != null) {
          for (Object each : items) {
            fillDefaults(item, each);
          }
        }
      }
      case null, default -> {
        // A scalar has no fields to default.
      }
    }
  }

  private static void fillDefault(StructuralSchema schema, JsonObject object, String key) {
    int index = object.indexOf(key);
    if (index >= 0 && (object.valueAt(index) != null || schema.nullable())) {
      return;
    }
    Object value = schema.defaultValue();
    if (value != null) {
      object.put(key, JsonObject.deepCopyOf(value));
    } else if (index >= 0) {
      object.removeAt(index);
    }
  }
}
