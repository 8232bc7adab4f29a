package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.ListType;
import kontiki.orchestrator.api.schema.Merge;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Converts a CRD schema to the types that server-side apply merges by. Fields that the schema
 * leaves untyped are omitted, and apply merges them by key.
 */
final class CrdMergeTypeBuilder {
  private static final String HOME = "custom/v1";

  private CrdMergeTypeBuilder() {}

  static StructType of(String kind, StructuralSchema schema) {
    List<Field> fields = new ArrayList<>();
    fields.add(
        field("metadata", 0, Schema.struct(() -> BuiltinSchemas.struct("meta/v1", "ObjectMeta"))));
    return struct(kind, schema, fields, true);
  }

  private static StructType struct(
      String name, StructuralSchema schema, List<Field> fields, boolean root) {
    for (Map.Entry<String, StructuralSchema> property : schema.properties().entrySet()) {
      String key = property.getKey();
      boolean isStandardField = root && List.of("metadata", "apiVersion", "kind").contains(key);
      Schema value = isStandardField ? null : schema(key, property.getValue());
      if (value != null) {
        fields.add(
            field(key, fields.size(), value.withKeyDefault(property.getValue().defaultValue())));
      }
    }
    return new StructType(HOME, name, root, schema.isAtomicMap(), fields);
  }

  /** Creates an optional field that is kept whenever it is set, even to its zero value. */
  private static Field field(String name, int position, Schema schema) {
    return new Field(name, position + 1, position, schema, true, false, false, false);
  }

  /** Converts the schema of a value. Returns null if it accepts any JSON. */
  private static @Nullable Schema schema(String name, StructuralSchema schema) {
    return switch (schema.type()) {
      case "object" -> object(name, schema);
      case "array" -> {
        StructuralSchema item = schema.items();
        Schema element = item == null ? null : schema(name, item);
        Schema list = Schema.list(element == null ? Schema.scalar(Schema.Kind.ANY) : element);
        yield switch (schema.listType()) {
          case "set" -> list.merging(merge(ListType.SET, List.of()));
          case "map" -> list.merging(merge(ListType.MAP, schema.listKeys()));
          default -> list;
        };
      }
      case "string" -> Schema.scalar(Schema.Kind.STRING);
      case "boolean" -> Schema.scalar(Schema.Kind.BOOLEAN);
      case "integer" -> Schema.scalar(Schema.Kind.INT64);
      case "number" -> Schema.scalar(Schema.Kind.DOUBLE);
      default -> schema.isIntOrString() ? Schema.scalar(Schema.Kind.INT_OR_STRING) : null;
    };
  }

  private static Merge merge(ListType type, List<String> keys) {
    return new Merge(type, keys, false, Set.of(), null);
  }

  private static @Nullable Schema object(String name, StructuralSchema schema) {
    StructuralSchema values = schema.additional();
    Schema result;
    if (!schema.properties().isEmpty()) {
      StructType type = struct(name, schema, new ArrayList<>(), false);
      result = Schema.struct(() -> type);
    } else if (values != null) {
      Schema element = schema(name, values);
      result = Schema.map(element == null ? Schema.scalar(Schema.Kind.ANY) : element);
    } else {
      return null;
    }
    return schema.isAtomicMap() ? result.merging(Merge.WHOLE) : result;
  }
}
