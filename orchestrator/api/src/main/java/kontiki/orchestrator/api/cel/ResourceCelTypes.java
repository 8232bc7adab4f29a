package kontiki.orchestrator.api.cel;

import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.cel.internal.schema.CelIdentifierEscaper;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.Schema;

/**
 * Derives the CEL types of API objects. Union types and recursive references become {@code dyn}, so
 * they are not type-checked. An instance serves one environment on one thread.
 */
final class ResourceCelTypes {
  private final Map<String, StructType> structs = new LinkedHashMap<>();

  /** Returns the CEL type of a built-in or custom resource. */
  CelType of(ResourceType type) {
    CustomVersion custom = type.custom();
    if (custom == null) {
      return struct(BuiltinSchemas.of(type));
    }
    String name = type.group() + "." + type.version() + "." + type.kind();
    CelType metadata = struct(BuiltinSchemas.struct("meta/v1", "ObjectMeta"));
    SchemaCelTypes.DerivedType typed =
        SchemaCelTypes.ofObjects(custom.schema().source(), name, metadata);
    typed.structs().forEach(each -> structs.put(each.name(), each));
    return typed.type();
  }

  /** Returns all struct types derived so far. */
  List<StructType> structs() {
    return List.copyOf(structs.values());
  }

  /** Returns the CEL type of a Kubernetes API struct. */
  CelType struct(kontiki.orchestrator.api.schema.StructType source) {
    String name = source.home().replace('/', '.') + "." + source.name();
    StructType known = structs.get(name);
    if (known != null) {
      return known.fieldNames().isEmpty() ? SimpleType.DYN : known;
    }
    // Register an empty placeholder, so that recursive references resolve to dyn.
    structs.put(name, CelBaseEnvironment.struct(name, Map.of()));
    Map<String, CelType> fields = new LinkedHashMap<>();
    for (Field field : source.flat().values()) {
      String identifier = CelIdentifierEscaper.escape(field.name());
      if (identifier != null) {
        fields.put(identifier, of(field.schema()));
      }
    }
    if (source.typed()) {
      fields.put("kind", SimpleType.STRING);
      fields.put("apiVersion", SimpleType.STRING);
    }
    StructType result = CelBaseEnvironment.struct(name, fields);
    structs.put(name, result);
    return fields.isEmpty() ? SimpleType.DYN : result;
  }

  private CelType of(Schema schema) {
    return switch (schema.kind()) {
      case STRUCT -> struct(schema.struct());
      case MAP -> MapType.create(SimpleType.STRING, of(schema.element()));
      case LIST -> ListType.create(of(schema.element()));
      case STRINGS -> ListType.create(SimpleType.STRING);
      case STRING, DURATION -> SimpleType.STRING;
      case INT32, INT64 -> SimpleType.INT;
      case DOUBLE -> SimpleType.DOUBLE;
      case BOOLEAN -> SimpleType.BOOL;
      case BYTES -> SimpleType.BYTES;
      case TIME, MICRO_TIME -> SimpleType.TIMESTAMP;
      case QUANTITY, INT_OR_STRING, ANY, SCHEMA_OR_BOOL, SCHEMA_OR_ARRAY, SCHEMA_OR_STRINGS ->
          SimpleType.DYN;
    };
  }
}
