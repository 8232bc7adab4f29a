package kontiki.orchestrator.api.custom;

import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a CRD schema is structural, with the same messages as kube-apiserver
 * (apiextensions-apiserver, pkg/apiserver/schema/validation.go and pkg/apis/apiextensions). Pure.
 */
final class SchemaRules {
  private static final List<String> TYPES =
      List.of("array", "boolean", "integer", "number", "object", "string");

  /** Keywords that are not allowed inside allOf, anyOf, oneOf or not. */
  private static final List<String> STRUCTURE =
      List.of("type", "description", "title", "default", "nullable", "additionalProperties");

  private static final List<String> CHOICES = List.of("allOf", "anyOf", "oneOf");

  private static final List<String> UNSERVED =
      List.of("$ref", "definitions", "dependencies", "patternProperties", "additionalItems", "id");

  private final List<FieldError> errors = new ArrayList<>();

  private SchemaRules() {}

  static List<FieldError> check(JsonObject schema, String path) {
    SchemaRules rules = new SchemaRules();
    String type = schema.string("type", "");
    if (type.isEmpty()) {
      rules.add(Type.REQUIRED, path + ".type", null, "must not be empty at the root");
    } else if (!type.equals("object")) {
      rules.add(Type.INVALID, path + ".type", type, "must be object at the root");
    }
    rules.structure(schema, path, "");
    return rules.errors.isEmpty() ? RuleChecks.check(schema, path) : rules.errors;
  }

  private void add(Type type, String path, @Nullable Object value, String detail) {
    errors.add(new FieldError(type, path, value, detail));
  }

  /**
   * @param place what the schema describes, for messages, such as {@code specified array items};
   *     empty for the root
   */
  private void structure(JsonObject schema, String path, String place) {
    String type = schema.string("type", "");
    boolean open =
        schema.bool("x-kubernetes-preserve-unknown-fields")
            || schema.bool("x-kubernetes-int-or-string");
    if (type.isEmpty() && !open && !place.isEmpty()) {
      add(Type.REQUIRED, path + ".type", null, "must not be empty for " + place);
    }
    if (!type.isEmpty() && !TYPES.contains(type)) {
      String known = String.join(", ", TYPES.stream().map(Json::writeText).toList());
      add(Type.NOT_SUPPORTED, path + ".type", type, "supported values: " + known);
    }
    values(schema, path);
    parts(schema, path);
    lists(schema, path, type);
    restrictions(schema, path, schema, path);
    defaults(schema, path);
  }

  private void values(JsonObject schema, String path) {
    for (String key : UNSERVED) {
      if (schema.get(key) != null) {
        add(Type.FORBIDDEN, path + "." + key, null, key + " is not supported");
      }
    }
    if (schema.bool("uniqueItems")) {
      add(
          Type.FORBIDDEN,
          path + ".uniqueItems",
          null,
          "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
    }
    String pattern = schema.string("pattern", "");
    try {
      RegularExpressions.compile(pattern);
    } catch (PatternSyntaxException malformed) {
      add(
          Type.INVALID,
          path + ".pattern",
          pattern,
          "must be a valid regular expression, but isn't: " + malformed.getMessage());
    }
  }

  private void parts(JsonObject schema, String path) {
    JsonObject properties = schema.object("properties");
    Object additional = schema.get("additionalProperties");
    if (properties != null && !properties.isEmpty() && additional != null) {
      add(
          Type.FORBIDDEN,
          path + ".additionalProperties",
          null,
          "additionalProperties and properties are mutual exclusive");
    }
    if (properties != null) {
      for (String name : properties.keys()) {
        JsonObject property = properties.object(name);
        if (property != null) {
          structure(property, path + ".properties[" + name + "]", "specified object fields");
        }
      }
    }
    if (additional instanceof JsonObject values) {
      structure(values, path + ".additionalProperties", "specified object fields");
    }
    if (schema.get("items") instanceof JsonArray) {
      add(Type.FORBIDDEN, path + ".items", null, "items must be a schema object and not an array");
    }
    JsonObject items = schema.object("items");
    if (items != null) {
      structure(items, path + ".items", "specified array items");
    } else if (schema.string("type", "").equals("array")) {
      add(Type.REQUIRED, path + ".items", null, "must be specified");
    }
  }

  private void lists(JsonObject schema, String path, String type) {
    String listType = schema.string("x-kubernetes-list-type", "");
    if (listType.isEmpty()) {
      return;
    }
    if (!type.equals("array")) {
      String words = "must be array if x-kubernetes-list-type is specified";
      add(Type.INVALID, path + ".type", type, words);
    }
    switch (listType) {
      case "atomic", "set" -> {
        // These list types need no further checks.
      }
      case "map" -> {
        String at = path + ".x-kubernetes-list-map-keys";
        List<String> keys = schema.strings("x-kubernetes-list-map-keys");
        if (keys.isEmpty()) {
          add(Type.REQUIRED, at, null, "must not be empty if x-kubernetes-list-type is map");
        }
        JsonObject item = schema.object("items");
        for (int i = 0; item != null && i < keys.size(); i++) {
          if (item.objectAt("properties", keys.get(i)) == null) {
            String words = "entries must all be names of item properties";
            add(Type.INVALID, at + "[" + i + "]", keys.get(i), words);
          }
        }
      }
      default ->
          add(
              Type.NOT_SUPPORTED,
              path + ".x-kubernetes-list-type",
              listType,
              "supported values: \"atomic\", \"map\", \"set\"");
    }
  }

  /**
   * Checks the schemas inside allOf, anyOf, oneOf and not.
   *
   * @param owner the structural schema of the same value
   */
  private void restrictions(JsonObject schema, String path, JsonObject owner, String ownerPath) {
    for (String key : CHOICES) {
      List<JsonObject> choices = schema.objects(key);
      for (int i = 0; i < choices.size(); i++) {
        restriction(choices.get(i), path + "." + key + "[" + i + "]", owner, ownerPath);
      }
    }
    restriction(schema.object("not"), path + ".not", owner, ownerPath);
  }

  /**
   * Checks a schema inside a junctor. It may only constrain values, and every field it mentions
   * must be declared in the structural schema.
   */
  private void restriction(
      @Nullable JsonObject schema, String path, @Nullable JsonObject owner, String ownerPath) {
    if (schema == null) {
      return;
    }
    if (owner == null) {
      add(Type.REQUIRED, ownerPath, null, "because it is defined in " + path);
      return;
    }
    boolean union = owner.bool("x-kubernetes-int-or-string");
    for (String key : STRUCTURE) {
      Object value = schema.get(key);
      boolean set = value != null && !value.equals("") && !value.equals(false);
      if (set && !(union && key.equals("type"))) {
        String words = key.equals("type") ? "must be empty" : "must be undefined";
        add(Type.FORBIDDEN, path + "." + key, null, words + " to be structural");
      }
    }
    values(schema, path);
    restriction(
        schema.object("items"), path + ".items", owner.object("items"), ownerPath + ".items");
    JsonObject properties = schema.object("properties");
    if (properties != null) {
      for (String name : properties.keys()) {
        String place = ".properties[" + name + "]";
        JsonObject described = owner.objectAt("properties", name);
        restriction(properties.object(name), path + place, described, ownerPath + place);
      }
    }
    restrictions(schema, path, owner, ownerPath);
  }

  private void defaults(JsonObject schema, String path) {
    Object value = schema.get("default");
    if (value == null || !errors.isEmpty()) {
      return;
    }
    for (FieldError wrong :
        SchemaValidation.validate(StructuralSchema.of(schema), value, path + ".default")) {
      errors.add(wrong);
    }
  }
}
