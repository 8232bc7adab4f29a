package kontiki.orchestrator.api.custom;

import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Validates the extensions that tell server-side apply how to merge a list or map: {@code
 * x-kubernetes-list-type}, {@code x-kubernetes-list-map-keys} and {@code x-kubernetes-map-type}.
 * Pure.
 */
final class MergeExtensionValidator {
  private static final String LIST_TYPE = "x-kubernetes-list-type";
  private static final String MAP_KEYS = "x-kubernetes-list-map-keys";
  private static final String MAP_TYPE = "x-kubernetes-map-type";

  private MergeExtensionValidator() {}

  /** Checks one schema, but not the schemas in it. */
  static void check(JsonObject schema, String path, CrdErrors errors) {
    String type = schema.string("type", "");
    String mapType = schema.string(MAP_TYPE);
    if (mapType != null && !type.equals("object")) {
      errors.invalidOrRequired(
          path + ".type", type, "must be object if " + MAP_TYPE + " is specified");
    }
    errors.oneOf(path + "." + MAP_TYPE, mapType, List.of("atomic", "granular"));
    String listType = schema.string(LIST_TYPE);
    JsonObject items = schema.object("items");
    if (listType != null && !type.equals("array")) {
      errors.invalidOrRequired(
          path + ".type", type, "must be array if " + LIST_TYPE + " is specified");
    } else if ("set".equals(listType) && items != null) {
      checkSetItems(items, path + ".items", errors);
    }
    errors.oneOf(path + "." + LIST_TYPE, listType, List.of("atomic", "set", "map"));
    if ("map".equals(listType)) {
      checkMapList(schema, path, errors);
    } else if (!schema.strings(MAP_KEYS).isEmpty()) {
      String detail = "must be map if " + MAP_KEYS + " is non-empty";
      if (listType == null) {
        errors.required(path + "." + LIST_TYPE, detail);
      } else {
        errors.invalid(path + "." + LIST_TYPE, listType, detail);
      }
    }
    if (items != null
        && items.bool("nullable")
        && ("set".equals(listType) || "map".equals(listType))) {
      errors.forbidden(
          path + ".items.nullable", "cannot be nullable when " + LIST_TYPE + " is " + listType);
    }
  }

  private static void checkSetItems(JsonObject items, String path, CrdErrors errors) {
    String detail = "must be atomic as item of a list with " + LIST_TYPE + "=set";
    String type = items.string("type", "");
    if (type.equals("array") && !items.string(LIST_TYPE, "atomic").equals("atomic")) {
      errors.invalid(path + "." + LIST_TYPE, items.get(LIST_TYPE), detail);
    } else if (type.equals("object") && !"atomic".equals(items.get(MAP_TYPE))) {
      errors.invalid(path + "." + MAP_TYPE, items.get(MAP_TYPE), detail);
    }
  }

  private static void checkMapList(JsonObject schema, String path, CrdErrors errors) {
    String ifMap = " if " + LIST_TYPE + " is map";
    List<String> keys = schema.strings(MAP_KEYS);
    if (keys.isEmpty()) {
      errors.required(path + "." + MAP_KEYS, "must not be empty" + ifMap);
    }
    switch (schema.get("items")) {
      case null -> errors.required(path + ".items", "must have a schema" + ifMap);
      case JsonObject items -> checkKeys(keys, items, path, errors);
      default ->
          errors.invalid(
              path + ".items", schema.get("items"), "must only have a single schema" + ifMap);
    }
  }

  private static void checkKeys(
      List<String> keys, JsonObject items, String path, CrdErrors errors) {
    String ifMap = " if parent array's " + LIST_TYPE + " is map";
    String itemType = items.string("type", "");
    boolean isObject = itemType.equals("object");
    if (!isObject) {
      errors.invalid(path + ".items.type", itemType, "must be object" + ifMap);
    } else {
      if (!NestedSchemas.properties(items).keySet().containsAll(keys)) {
        errors.invalid(path + "." + MAP_KEYS, keys, "entries must all be names of item properties");
      }
      if (Set.copyOf(keys).size() < keys.size()) {
        errors.invalid(path + "." + MAP_KEYS, keys, "must not contain duplicate entries");
      }
    }
    String isKey = "this property is in " + MAP_KEYS + ", so it ";
    Set<String> required = Set.copyOf(items.strings("required"));
    for (String key : keys) {
      JsonObject field = items.objectAt("properties", key);
      if (field == null) {
        continue;
      }
      String at = path + ".items.properties[" + key + "]";
      String type = field.string("type", "");
      if (isObject && (type.equals("array") || type.equals("object"))) {
        errors.invalid(at + ".type", itemType, "must be a scalar type" + ifMap);
      }
      if (field.get("default") == null && !required.contains(key)) {
        errors.required(at + ".default", isKey + "must have a default or be a required property");
      }
      if (field.bool("nullable")) {
        errors.forbidden(at + ".nullable", isKey + "cannot be nullable");
      }
    }
  }
}
