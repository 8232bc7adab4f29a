package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import kontiki.orchestrator.api.value.Formats;
import org.jspecify.annotations.Nullable;

/**
 * Validates custom resources against their OpenAPI schema, with the same messages as kube-apiserver
 * (apiextensions-apiserver, pkg/apiserver/validation; kube-openapi, pkg/validation). Pure.
 */
final class CustomResourceSchemaValidator {
  /** Marks a value that has no previous state. */
  private static final Object NO_OLD_VALUE = new Object();

  private final List<FieldError> errors = new ArrayList<>();

  private CustomResourceSchemaValidator() {}

  /**
   * Returns the validation errors of an object. Values that an update leaves unchanged are not
   * validated again, so that a stricter schema does not block all updates (ratcheting, KEP-4008).
   *
   * @param old the previous object, or null on create
   */
  static List<FieldError> validate(
      StructuralSchema schema, JsonObject object, @Nullable JsonObject old) {
    CustomResourceSchemaValidator validator = new CustomResourceSchemaValidator();
    validator.validateValue(schema, object, old == null ? NO_OLD_VALUE : old, "");
    return validator.errors;
  }

  /** Returns the validation errors of a value at the given field path. */
  static List<FieldError> validate(StructuralSchema schema, Object value, String path) {
    CustomResourceSchemaValidator validator = new CustomResourceSchemaValidator();
    validator.validateValue(schema, value, NO_OLD_VALUE, path);
    return validator.errors;
  }

  private void validateValue(
      StructuralSchema schema, @Nullable Object value, @Nullable Object old, String path) {
    if (old != NO_OLD_VALUE && Objects.equals(value, old)) {
      return;
    }
    if (value == null && schema.nullable()) {
      return;
    }
    if (!isOfType(schema, value)) {
      String expected = schema.isIntOrString() ? "integer,string" : schema.type();
      String actual = typeOf(value);
      addError(
          Type.TYPE_INVALID,
          path,
          actual,
          "must be of type " + expected + ": " + Json.writeText(actual));
      return;
    }
    JsonArray allowed = schema.source().list("enum");
    if (allowed != null && !allowed.contains(value)) {
      List<String> names = new ArrayList<>();
      allowed.forEach(each -> names.add(Json.writeText(each)));
      errors.add(
          new FieldError(
              Type.NOT_SUPPORTED, path, value, "supported values: " + String.join(", ", names)));
    }
    switch (value) {
      case String text -> text(schema, text, path);
      case Number number -> validateNumber(schema, number, path);
      case JsonArray items -> validateItems(schema, items, old, path);
      case JsonObject object -> validateObject(schema, object, old, path);
      case null, default -> {
        // Booleans and nulls have no type-specific constraints.
      }
    }
    validateJunctors(schema, value, path);
  }

  private static boolean isOfType(StructuralSchema schema, @Nullable Object value) {
    if (schema.isIntOrString()) {
      return value instanceof Long || value instanceof String;
    }
    return switch (schema.type()) {
      case "" -> true;
      case "number" -> value instanceof Number;
      case "integer" ->
          value instanceof Number number
              && (!(number instanceof Double real) || real == Math.rint(real));
      default -> schema.type().equals(typeOf(value));
    };
  }

  private static String typeOf(@Nullable Object value) {
    return switch (value) {
      case Boolean bool -> "boolean";
      case Double real -> "number";
      case Number whole -> "integer";
      case null, default -> Json.kindOf(value);
    };
  }

  /** Adds an error in the usual format: the value, then a sentence that starts with the path. */
  private void addInvalid(String path, @Nullable Object value, String message) {
    addError(Type.INVALID, path, value, message);
  }

  private void addError(Type type, String path, @Nullable Object value, String message) {
    errors.add(new FieldError(type, path, value, path + " in body " + message));
  }

  private void text(StructuralSchema schema, String text, String path) {
    int length = text.codePointCount(0, text.length());
    Long maxLength = schema.source().integer("maxLength");
    if (maxLength != null && length > maxLength) {
      errors.add(
          new FieldError(
              Type.TOO_LONG, path, text, "may not be more than " + maxLength + " bytes"));
    }
    Long minLength = schema.source().integer("minLength");
    if (minLength != null && length < minLength) {
      addInvalid(path, text, "should be at least " + minLength + " chars long");
    }
    var pattern = schema.pattern();
    if (pattern != null && !pattern.matcher(text).find()) {
      addInvalid(path, text, "should match '" + pattern + "'");
    }
    String format = schema.source().string("format", "");
    if (!schema.isIntOrString() && !Formats.matches(format, text)) {
      addError(
          Type.TYPE_INVALID, path, text, "must be of type " + format + ": " + Json.writeText(text));
    }
  }

  private void validateNumber(StructuralSchema schema, Number number, String path) {
    JsonObject source = schema.source();
    double value = number.doubleValue();
    if (source.get("maximum") instanceof Number maximum) {
      boolean exclusive = source.bool("exclusiveMaximum");
      if (value > maximum.doubleValue() || exclusive && value == maximum.doubleValue()) {
        addInvalid(
            path,
            number,
            "should be less than " + (exclusive ? "" : "or equal to ") + text(maximum));
      }
    }
    if (source.get("minimum") instanceof Number minimum) {
      boolean exclusive = source.bool("exclusiveMinimum");
      if (value < minimum.doubleValue() || exclusive && value == minimum.doubleValue()) {
        addInvalid(
            path,
            number,
            "should be greater than " + (exclusive ? "" : "or equal to ") + text(minimum));
      }
    }
    if (source.get("multipleOf") instanceof Number factor) {
      double times = value / factor.doubleValue();
      if (Math.abs(times - Math.rint(times)) > 1e-9) {
        addInvalid(path, number, "should be a multiple of " + text(factor));
      }
    }
  }

  private static String text(Number number) {
    return Json.writeText(number);
  }

  private void validateItems(
      StructuralSchema schema, JsonArray items, @Nullable Object old, String path) {
    Long max = schema.source().integer("maxItems");
    if (max != null && items.size() > max) {
      addTooMany(path, items.size(), max);
    }
    Long min = schema.source().integer("minItems");
    if (min != null && items.size() < min) {
      addInvalid(path, (long) items.size(), "should have at least " + min + " items");
    }
    StructuralSchema item = schema.items();
    Map<Object, Object> before = byKeys(schema, old);
    Set<Object> seen = new HashSet<>();
    for (int i = 0; i < items.size(); i++) {
      Object each = items.get(i);
      String at = path + "[" + i + "]";
      Object itemKey = itemKey(schema, each);
      if (item != null) {
        validateValue(
            item,
            each,
            itemKey == null ? NO_OLD_VALUE : before.getOrDefault(itemKey, NO_OLD_VALUE),
            at);
      }
      if (itemKey != null && !seen.add(itemKey)) {
        errors.add(new FieldError(Type.DUPLICATE, at, itemKey, ""));
      }
    }
  }

  /** Indexes the old items by key. The result is empty unless the list type is map. */
  private static Map<Object, Object> byKeys(StructuralSchema schema, @Nullable Object old) {
    Map<Object, Object> items = new HashMap<>();
    if (schema.listType().equals("map") && old instanceof JsonArray before) {
      for (Object each : before) {
        Object itemKey = itemKey(schema, each);
        if (itemKey != null && each != null) {
          items.putIfAbsent(itemKey, each);
        }
      }
    }
    return items;
  }

  private void addTooMany(String path, long count, long max) {
    String items = max == 1 ? " item" : " items";
    errors.add(new FieldError(Type.TOO_MANY, path, count, "must have at most " + max + items));
  }

  /** Returns an item's identity in a set or map list, or null if the list allows duplicates. */
  private static @Nullable Object itemKey(StructuralSchema schema, @Nullable Object item) {
    return switch (schema.listType()) {
      case "set" -> item;
      case "map" -> {
        JsonObject keys = new JsonObject();
        if (item instanceof JsonObject object) {
          for (String key : schema.listKeys()) {
            if (object.has(key)) {
              keys.put(key, object.get(key));
            }
          }
        }
        yield keys;
      }
      default -> null;
    };
  }

  private void validateObject(
      StructuralSchema schema, JsonObject object, @Nullable Object old, String path) {
    Long max = schema.source().integer("maxProperties");
    if (max != null && object.size() > max) {
      addTooMany(path, object.size(), max);
    }
    Long min = schema.source().integer("minProperties");
    if (min != null && object.size() < min) {
      addInvalid(path, (long) object.size(), "should have at least " + min + " properties");
    }
    for (String key : schema.source().strings("required")) {
      if (!object.has(key)) {
        errors.add(FieldError.required(join(path, key), ""));
      }
    }
    if (schema.embedsResource()) {
      for (String key : new String[] {"apiVersion", "kind"}) {
        if (object.string(key, "").isEmpty()) {
          errors.add(FieldError.required(join(path, key), "must not be empty"));
        }
      }
    }
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      StructuralSchema known = schema.properties().getOrDefault(key, schema.additional());
      if (known != null) {
        Object before =
            old instanceof JsonObject oldObject && oldObject.has(key)
                ? oldObject.get(key)
                : NO_OLD_VALUE;
        validateValue(known, object.valueAt(i), before, join(path, key));
      }
    }
  }

  private void validateJunctors(StructuralSchema schema, @Nullable Object value, String path) {
    for (StructuralSchema each : schema.all("allOf")) {
      validateValue(each, value, NO_OLD_VALUE, path);
    }
    List<StructuralSchema> any = schema.all("anyOf");
    if (!any.isEmpty() && countMatches(any, value, path) == 0) {
      addJunctorError(path, "must validate at least one schema (anyOf)");
    }
    List<StructuralSchema> one = schema.all("oneOf");
    if (!one.isEmpty()) {
      long matchCount = countMatches(one, value, path);
      if (matchCount != 1) {
        String found = matchCount == 0 ? "none valid" : matchCount + " valid alternatives";
        addJunctorError(path, "must validate one and only one schema (oneOf). Found " + found);
      }
    }
    StructuralSchema not = schema.not();
    if (not != null && matches(not, value, path)) {
      addJunctorError(path, "must not validate the schema (not)");
    }
  }

  private void addJunctorError(String path, String message) {
    errors.add(FieldError.invalid(path, "", Json.writeText(path) + " " + message));
  }

  private static long countMatches(
      List<StructuralSchema> schemas, @Nullable Object value, String path) {
    return schemas.stream().filter(schema -> matches(schema, value, path)).count();
  }

  private static boolean matches(StructuralSchema schema, @Nullable Object value, String path) {
    CustomResourceSchemaValidator validator = new CustomResourceSchemaValidator();
    validator.validateValue(schema, value, NO_OLD_VALUE, path);
    return validator.errors.isEmpty();
  }

  private static String join(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }
}
