package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

  private final Consumer<String> unknownField;
  private final Consumer<String> unknownMetadataField;

  private CustomResourceNormalizer(
      Consumer<String> unknownField, Consumer<String> unknownMetadataField) {
    this.unknownField = unknownField;
    this.unknownMetadataField = unknownMetadataField;
  }

  /**
   * Removes unknown fields and converts the metadata to canonical form.
   *
   * @param unknownField receives the path of each removed field, such as {@code spec.items[0].foo}
   * @throws kontiki.orchestrator.api.schema.TypeMismatchException if the metadata is malformed
   */
  static void prune(StructuralSchema schema, JsonObject object, Consumer<String> unknownField) {
    new CustomResourceNormalizer(unknownField, unknownField)
        .pruneObject(schema, object, "", true, false);
  }

  /**
   * Returns whether pruning would remove a field from a value, other than from its metadata.
   *
   * @throws kontiki.orchestrator.api.schema.TypeMismatchException if the metadata is malformed
   */
  static boolean hasUnknownFields(StructuralSchema schema, Object value, boolean isResource) {
    List<String> unknown = new ArrayList<>();
    CustomResourceNormalizer normalizer = new CustomResourceNormalizer(unknown::add, path -> {});
    if (value instanceof JsonObject object) {
      normalizer.pruneObject(schema, object.deepCopy(), "", isResource, false);
    } else {
      normalizer.pruneValue(schema, JsonObject.deepCopyOf(value), "", false);
    }
    return !unknown.isEmpty();
  }

  /**
   * @param preserved whether the object is an item of a list that preserves unknown fields
   */
  private void pruneObject(
      StructuralSchema schema,
      JsonObject object,
      String path,
      boolean isResource,
      boolean preserved) {
    Object metadata = isResource ? object.get("metadata") : null;
    if (metadata != null) {
      object.put(
          "metadata",
          TypedReader.readValue(METADATA, metadata, join(path, "metadata"), unknownMetadataField));
    }
    for (int i = object.size() - 1; i >= 0; i--) {
      String key = object.keyAt(i);
      if (isResource && StructuralSchema.RESOURCE_FIELDS.contains(key)) {
        continue;
      }
      if ((preserved || schema.preservesUnknownFields()) && !schema.properties().containsKey(key)) {
        continue;
      }
      StructuralSchema field = schema.field(key);
      if (field != null) {
        pruneValue(field, object.valueAt(i), join(path, key), false);
      } else if (!schema.forbidsAdditional()) {
        object.removeAt(i);
        unknownField.accept(join(path, key));
      }
    }
  }

  private void pruneValue(
      StructuralSchema schema, @Nullable Object value, String path, boolean preserved) {
    if (value instanceof JsonObject object) {
      pruneObject(schema, object, path, schema.embedsResource(), preserved);
    } else if (value instanceof JsonArray items) {
      StructuralSchema item = Objects.requireNonNullElse(schema.items(), EMPTY_SCHEMA);
      for (int i = 0; i < items.size(); i++) {
        pruneValue(
            item, items.get(i), path + "[" + i + "]", preserved || schema.preservesUnknownFields());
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
          StructuralSchema fieldSchema = schema.field(key);
          if (fieldSchema != null) {
            if (object.get(key) == null && schema.source().object("additionalProperties") != null) {
              fillDefault(fieldSchema, object, key);
            }
            fillDefaults(fieldSchema, object.get(key));
          }
        }
      }
      case JsonArray items -> {
        StructuralSchema item = schema.items();
        if (item != null) {
          for (int i = 0; i < items.size(); i++) {
            if (items.get(i) == null && !item.nullable()) {
              items.set(i, JsonObject.deepCopyOf(item.defaultValue()));
            }
            fillDefaults(item, items.get(i));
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
