package kontiki.orchestrator.api.apply;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.Canonical;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a value is split up for field ownership and merging. Without a schema, objects are
 * split by key and lists are atomic.
 *
 * @param root whether the value is a top-level object, whose metadata type is known even without a
 *     schema
 */
record MergeSchema(@Nullable StructType struct, @Nullable Schema schema, boolean root) {
  /** The level at which a value is owned and merged. */
  enum Granularity {
    /** Atomic: owned and replaced as a whole. */
    LEAF,
    /** An object or map, merged by key. */
    FIELDS,
    /** A list whose items are identified by value. */
    SET,
    /** A list whose items are identified by key fields. */
    LIST
  }

  private static final MergeSchema UNKNOWN = new MergeSchema(null, null, false);

  /** Returns a top-level object's schema. A null type means a schemaless custom resource. */
  static MergeSchema of(@Nullable StructType type) {
    return new MergeSchema(type, null, true);
  }

  private static MergeSchema of(Schema schema) {
    return new MergeSchema(
        schema.kind() == Schema.Kind.STRUCT ? schema.struct() : null, schema, false);
  }

  Granularity granularity() {
    if (root || schema == null) {
      return Granularity.FIELDS;
    }
    return switch (schema.kind()) {
      case STRUCT, MAP -> schema.atomic() ? Granularity.LEAF : Granularity.FIELDS;
      case LIST ->
          switch (schema.merge().listType()) {
            case ATOMIC -> Granularity.LEAF;
            case SET -> Granularity.SET;
            case MAP -> Granularity.LIST;
          };
      default -> Granularity.LEAF;
    };
  }

  /** Returns the granularity for actual values. A value not of the schema's type is a leaf. */
  Granularity granularity(@Nullable Object one, @Nullable Object other) {
    Granularity granularity = granularity();
    Object value = one == null ? other : one;
    boolean object = value instanceof JsonObject;
    boolean list = value instanceof List<?>;
    return switch (granularity) {
      case LEAF -> Granularity.LEAF;
      case FIELDS -> object || value == null && schema != null ? granularity : Granularity.LEAF;
      case SET, LIST -> list || value == null ? granularity : Granularity.LEAF;
    };
  }

  /** Returns the merge schema of a field. */
  MergeSchema child(String key) {
    if (struct != null) {
      Field field = struct.find(key);
      return field == null ? UNKNOWN : of(field.schema());
    }
    if (schema != null && schema.kind() == Schema.Kind.MAP) {
      return of(schema.element());
    }
    return root && key.equals("metadata")
        ? of(Schema.struct(() -> BuiltinSchemas.struct("meta/v1", "ObjectMeta")))
        : UNKNOWN;
  }

  /** Returns whether the schema declares a field with this name. */
  boolean declaresField(String key) {
    return struct != null && struct.find(key) != null;
  }

  /** Returns the merge schema of a list's items. */
  MergeSchema item() {
    return schema == null ? UNKNOWN : of(schema.element());
  }

  /** Returns the path element that identifies a list item. */
  String pathElement(@Nullable Object item) {
    if (granularity() == Granularity.SET
        || schema == null
        || !(item instanceof JsonObject object)) {
      return "v:" + Json.writeText(item);
    }
    return "k:" + Json.writeText(keys(object));
  }

  /** Returns the names of the list's key fields, in alphabetical order. */
  List<String> listKeys() {
    return schema == null ? List.of() : schema.merge().listKeys().stream().sorted().toList();
  }

  /** Groups the items of a list by path element. Only writes other than apply can repeat one. */
  Map<String, List<Object>> groupItems(JsonArray items) {
    Map<String, List<Object>> groups = new LinkedHashMap<>();
    for (Object item : items) {
      groups.computeIfAbsent(pathElement(item), step -> new ArrayList<>(1)).add(item);
    }
    return groups;
  }

  /** Returns the key fields of a list item. An omitted key takes its default, or is left out. */
  JsonObject keys(JsonObject item) {
    JsonObject keys = new JsonObject();
    for (String name : listKeys()) {
      Object value = item.get(name);
      keys.putUnlessNull(name, value == null ? item().keyDefault(name) : value);
    }
    return keys;
  }

  /** Returns the default that the OpenAPI schema of this item type has for a key field. */
  private @Nullable Object keyDefault(String name) {
    Field field = struct == null ? null : struct.find(name);
    if (struct == null || field == null) {
      return null;
    }
    if (field.schema().keyDefault() != null) {
      return field.schema().keyDefault();
    }
    // Of the built-in key fields, only a port's protocol has a default other than its zero value.
    if (name.equals("protocol")) {
      return "TCP";
    }
    boolean defaultsToZero =
        (field.always() && !field.pointer()) || struct.name().equals("LocalObjectReference");
    return defaultsToZero ? Canonical.zero(field.schema()) : null;
  }
}
