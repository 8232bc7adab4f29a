package kontiki.orchestrator.api.custom;

import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.internal.JsonFields;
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
final class StructuralSchemaValidator {
  private static final List<String> TYPES =
      List.of("array", "boolean", "integer", "number", "object", "string");

  /** Keywords that are not allowed inside allOf, anyOf, oneOf or not. */
  private static final List<String> STRUCTURAL_KEYWORDS =
      List.of("type", "description", "title", "default", "nullable", "additionalProperties");

  private static final List<String> JUNCTORS = List.of("allOf", "anyOf", "oneOf");

  private static final List<String> UNSUPPORTED_KEYWORDS =
      List.of("$ref", "definitions", "dependencies", "patternProperties", "additionalItems", "id");

  private final List<FieldError> errors = new ArrayList<>();

  private StructuralSchemaValidator() {}

  static List<FieldError> check(JsonObject schema, String path) {
    StructuralSchemaValidator validator = new StructuralSchemaValidator();
    String type = schema.string("type", "");
    if (type.isEmpty()) {
      validator.addError(Type.REQUIRED, path + ".type", null, "must not be empty at the root");
    } else if (!type.equals("object")) {
      validator.addError(Type.INVALID, path + ".type", type, "must be object at the root");
    }
    validator.checkStructure(schema, path, "");
    return validator.errors.isEmpty()
        ? CelRuleDefinitionValidator.check(schema, path)
        : validator.errors;
  }

  private void addError(Type type, String path, @Nullable Object value, String detail) {
    errors.add(new FieldError(type, path, value, detail));
  }

  /**
   * @param context what the schema describes, for messages, such as {@code specified array items};
   *     empty for the root
   */
  private void checkStructure(JsonObject schema, String path, String context) {
    String type = schema.string("type", "");
    boolean untypedAllowed =
        schema.bool("x-kubernetes-preserve-unknown-fields")
            || schema.bool("x-kubernetes-int-or-string");
    if (type.isEmpty() && !untypedAllowed && !context.isEmpty()) {
      addError(Type.REQUIRED, path + ".type", null, "must not be empty for " + context);
    }
    if (!type.isEmpty() && !TYPES.contains(type)) {
      String known = String.join(", ", TYPES.stream().map(Json::writeText).toList());
      addError(Type.NOT_SUPPORTED, path + ".type", type, "supported values: " + known);
    }
    checkKeywords(schema, path);
    checkChildren(schema, path);
    checkListType(schema, path, type);
    checkJunctors(schema, path, schema, path);
    checkDefault(schema, path);
  }

  private void checkKeywords(JsonObject schema, String path) {
    for (String key : UNSUPPORTED_KEYWORDS) {
      if (schema.get(key) != null) {
        addError(Type.FORBIDDEN, path + "." + key, null, key + " is not supported");
      }
    }
    if (schema.bool("uniqueItems")) {
      addError(
          Type.FORBIDDEN,
          path + ".uniqueItems",
          null,
          "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
    }
    String pattern = schema.string("pattern", "");
    try {
      RegularExpressions.compile(pattern);
    } catch (PatternSyntaxException malformed) {
      addError(
          Type.INVALID,
          path + ".pattern",
          pattern,
          "must be a valid regular expression, but isn't: " + malformed.getMessage());
    }
  }

  private void checkChildren(JsonObject schema, String path) {
    JsonObject properties = JsonFields.objectOrEmpty(schema, "properties");
    Object additional = schema.get("additionalProperties");
    if (!properties.isEmpty() && additional != null) {
      addError(
          Type.FORBIDDEN,
          path + ".additionalProperties",
          null,
          "additionalProperties and properties are mutual exclusive");
    }
    for (String name : properties.keys()) {
      JsonObject property = properties.object(name);
      if (property != null) {
        checkStructure(property, path + ".properties[" + name + "]", "specified object fields");
      }
    }
    if (additional instanceof JsonObject values) {
      checkStructure(values, path + ".additionalProperties", "specified object fields");
    }
    if (schema.get("items") instanceof JsonArray) {
      addError(
          Type.FORBIDDEN, path + ".items", null, "items must be a schema object and not an array");
    }
    JsonObject items = schema.object("items");
    if (items != null) {
      checkStructure(items, path + ".items", "specified array items");
    } else if (schema.string("type", "").equals("array")) {
      addError(Type.REQUIRED, path + ".items", null, "must be specified");
    }
  }

  private void checkListType(JsonObject schema, String path, String type) {
    String listType = schema.string("x-kubernetes-list-type", "");
    if (listType.isEmpty()) {
      return;
    }
    if (!type.equals("array")) {
      String message = "must be array if x-kubernetes-list-type is specified";
      addError(Type.INVALID, path + ".type", type, message);
    }
    switch (listType) {
      case "atomic", "set" -> {
        // These list types need no further checks.
      }
      case "map" -> {
        String at = path + ".x-kubernetes-list-map-keys";
        List<String> keys = schema.strings("x-kubernetes-list-map-keys");
        if (keys.isEmpty()) {
          addError(Type.REQUIRED, at, null, "must not be empty if x-kubernetes-list-type is map");
        }
        JsonObject item = schema.object("items");
        for (int i = 0; item != null && i < keys.size(); i++) {
          if (item.objectAt("properties", keys.get(i)) == null) {
            String message = "entries must all be names of item properties";
            addError(Type.INVALID, at + "[" + i + "]", keys.get(i), message);
          }
        }
      }
      default ->
          addError(
              Type.NOT_SUPPORTED,
              path + ".x-kubernetes-list-type",
              listType,
              "supported values: \"atomic\", \"map\", \"set\"");
    }
  }

  /**
   * Checks the schemas inside allOf, anyOf, oneOf and not.
   *
   * @param structural the structural schema of the same value
   */
  private void checkJunctors(
      JsonObject schema, String path, JsonObject structural, String structuralPath) {
    for (String key : JUNCTORS) {
      List<JsonObject> choices = schema.objects(key);
      for (int i = 0; i < choices.size(); i++) {
        checkValueValidation(
            choices.get(i), path + "." + key + "[" + i + "]", structural, structuralPath);
      }
    }
    checkValueValidation(schema.object("not"), path + ".not", structural, structuralPath);
  }

  /**
   * Checks a schema inside a junctor. It may only constrain values, and every field it mentions
   * must be declared in the structural schema.
   */
  private void checkValueValidation(
      @Nullable JsonObject schema,
      String path,
      @Nullable JsonObject structural,
      String structuralPath) {
    if (schema == null) {
      return;
    }
    if (structural == null) {
      addError(Type.REQUIRED, structuralPath, null, "because it is defined in " + path);
      return;
    }
    boolean union = structural.bool("x-kubernetes-int-or-string");
    for (String key : STRUCTURAL_KEYWORDS) {
      Object value = schema.get(key);
      boolean set = value != null && !value.equals("") && !value.equals(false);
      if (set && !(union && key.equals("type"))) {
        String message = key.equals("type") ? "must be empty" : "must be undefined";
        addError(Type.FORBIDDEN, path + "." + key, null, message + " to be structural");
      }
    }
    checkKeywords(schema, path);
    checkValueValidation(
        schema.object("items"),
        path + ".items",
        structural.object("items"),
        structuralPath + ".items");
    JsonObject properties = JsonFields.objectOrEmpty(schema, "properties");
    for (String name : properties.keys()) {
      String context = ".properties[" + name + "]";
      JsonObject described = structural.objectAt("properties", name);
      checkValueValidation(
          properties.object(name), path + context, described, structuralPath + context);
    }
    checkJunctors(schema, path, structural, structuralPath);
  }

  private void checkDefault(JsonObject schema, String path) {
    Object value = schema.get("default");
    if (value == null || !errors.isEmpty()) {
      return;
    }
    errors.addAll(
        CustomResourceSchemaValidator.validate(
            StructuralSchema.of(schema), value, path + ".default"));
  }
}
