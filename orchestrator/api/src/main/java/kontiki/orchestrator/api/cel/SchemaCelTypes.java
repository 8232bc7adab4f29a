package kontiki.orchestrator.api.cel;

import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.cel.internal.schema.CelIdentifierEscaper;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Derives CEL types from an OpenAPI schema (apiserver, pkg/cel/common/schemas.go). Fields that the
 * schema leaves untyped are not accessible. An instance handles one schema on one thread.
 */
final class SchemaCelTypes {
  private final List<StructType> structs = new ArrayList<>();

  private final @Nullable CelType metadata;

  /**
   * @param metadata the type of a resource's metadata, or null to expose only name and generateName
   */
  private SchemaCelTypes(@Nullable CelType metadata) {
    this.metadata = metadata;
  }

  /** A CEL type and all struct types that it uses. */
  record DerivedType(CelType type, List<StructType> structs) {}

  /** Returns the CEL type of a resource with the given root schema. */
  static DerivedType ofObjects(JsonObject schema, String name, CelType metadata) {
    SchemaCelTypes types = new SchemaCelTypes(metadata);
    CelType type = types.of(schema, true, name);
    return new DerivedType(type == null ? SimpleType.DYN : type, types.structs);
  }

  /**
   * Returns the environment for a schema's validation rules, which declares {@code self} and {@code
   * oldSelf}.
   *
   * @param schema a JSONSchemaProps
   * @param isResource whether the schema describes a whole resource, with a kind and a name
   * @param optionalOld whether {@code oldSelf} is optional
   */
  static Environment environment(JsonObject schema, boolean isResource, boolean optionalOld) {
    SchemaCelTypes types = new SchemaCelTypes(null);
    CelType known = types.of(schema, isResource, "selfType");
    CelType self = known == null ? SimpleType.DYN : known;
    return new Environment(Map.of("self", self), types.structs)
        .with("oldSelf", optionalOld ? OptionalType.create(self) : self, List.of());
  }

  /** Returns whether the values of a schema have a CEL type. */
  static boolean isTyped(JsonObject schema, boolean isResource) {
    return new SchemaCelTypes(null).of(schema, isResource, "selfType") != null;
  }

  private @Nullable CelType of(JsonObject schema, boolean isResource, String name) {
    if (schema.bool("x-kubernetes-int-or-string")) {
      return SimpleType.DYN;
    }
    return switch (isResource ? "object" : schema.string("type", "")) {
      case "object" -> object(schema, isResource, name);
      case "array" -> {
        CelType item = childType(schema.object("items"), name + ".@items");
        yield item == null ? null : ListType.create(item);
      }
      case "string" ->
          switch (schema.string("format", "")) {
            case "byte" -> SimpleType.BYTES;
            case "duration" -> SimpleType.DURATION;
            case "date", "date-time" -> SimpleType.TIMESTAMP;
            default -> SimpleType.STRING;
          };
      case "boolean" -> SimpleType.BOOL;
      case "number" -> SimpleType.DOUBLE;
      case "integer" -> SimpleType.INT;
      default -> null;
    };
  }

  private @Nullable CelType childType(@Nullable JsonObject schema, String name) {
    return schema == null ? null : of(schema, schema.bool("x-kubernetes-embedded-resource"), name);
  }

  private @Nullable CelType object(JsonObject schema, boolean isResource, String name) {
    JsonObject values = schema.object("additionalProperties");
    if (values != null && !isResource) {
      CelType value = childType(values, name + ".@values");
      return value == null ? null : MapType.create(SimpleType.STRING, value);
    }
    Map<String, CelType> fields = new LinkedHashMap<>();
    JsonObject properties = schema.objectOrEmpty("properties");
    for (String key : properties.keys()) {
      String identifier = CelIdentifierEscaper.escape(key);
      CelType type = childType(properties.object(key), name + "." + key);
      if (identifier != null && type != null) {
        fields.put(identifier, type);
        if (CelIdentifierEscaper.isReserved(key)) {
          fields.put(key, type);
        }
      }
    }
    if (isResource) {
      Map<String, CelType> names =
          Map.of("name", SimpleType.STRING, "generateName", SimpleType.STRING);
      fields.put("kind", SimpleType.STRING);
      fields.put("apiVersion", SimpleType.STRING);
      fields.put("metadata", metadata == null ? struct(name + ".@metadata", names) : metadata);
    }
    return struct(name, fields);
  }

  private StructType struct(String name, Map<String, CelType> fields) {
    StructType type = CelBaseEnvironment.struct(name, fields);
    structs.add(type);
    return type;
  }
}
