package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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

  /** The field path of the outermost value. Other paths in this class are relative to it. */
  private final String base;

  /** The number of values that were checked, which ranks the failed alternatives of a junctor. */
  private int checkedValues;

  private CustomResourceSchemaValidator(String base) {
    this.base = base;
  }

  /**
   * Returns the validation errors of an object. Values that an update leaves unchanged are not
   * validated again, so that a stricter schema does not block all updates (ratcheting, KEP-4008).
   *
   * @param old the previous object, or null on create
   */
  static List<FieldError> validate(
      StructuralSchema schema, JsonObject object, @Nullable JsonObject old) {
    CustomResourceSchemaValidator validator = new CustomResourceSchemaValidator("");
    validator.validateValue(schema, object, old == null ? NO_OLD_VALUE : old, "");
    return validator.errors;
  }

  /** Returns the validation errors of a value at the given field path. */
  static List<FieldError> validateAt(StructuralSchema schema, Object value, String path) {
    CustomResourceSchemaValidator validator = new CustomResourceSchemaValidator(path);
    validator.validateValue(schema, value, NO_OLD_VALUE, "");
    return validator.errors;
  }

  private void validateValue(
      StructuralSchema schema, @Nullable Object value, @Nullable Object old, String path) {
    if (old != NO_OLD_VALUE && Json.equal(value, old)) {
      return;
    }
    checkedValues++;
    if (!isOfType(schema, value)) {
      addTypeError(path, schema.isIntOrString() ? "integer,string" : schema.type(), typeOf(value));
    }
    if (value != null) {
      validateJunctors(schema, value, path);
    }
    switch (value) {
      case String text -> validateString(schema, text, path);
      case Number number -> validateNumber(schema, number, path);
      case JsonArray items -> validateItems(schema, items, old, path);
      case JsonObject object -> validateObject(schema, object, old, path);
      case null, default -> {
        // Booleans and nulls have no type-specific constraints.
      }
    }
    validateEnum(schema, value, path);
  }

  private static boolean isOfType(StructuralSchema schema, @Nullable Object value) {
    if (value == null && schema.nullable()) {
      return true;
    }
    boolean isInteger = value instanceof Number number && NumberConstraints.isInteger(number);
    if (schema.isIntOrString()) {
      return isInteger || value instanceof String;
    }
    return switch (schema.type()) {
      case "" -> true;
      case "number" -> value instanceof Number;
      case "integer" -> isInteger;
      default -> schema.type().equals(typeOf(value));
    };
  }

  private static String typeOf(@Nullable Object value) {
    return switch (value) {
      case Boolean bool -> "boolean";
      case Long whole -> "integer";
      case Number real -> "number";
      case null, default -> Json.kindOf(value);
    };
  }

  private void add(Type type, String path, @Nullable Object value, String detail) {
    String field = path.isEmpty() ? base : join(base, path);
    errors.add(new FieldError(type, field.isEmpty() ? "<nil>" : field, value, detail));
  }

  /** Adds an error in the usual format: the value, then a sentence that starts with the path. */
  private void addInvalid(String path, @Nullable Object value, String message) {
    add(Type.INVALID, path, value, path + " in body " + message);
  }

  private void addTypeError(String path, String expected, String actual) {
    String detail = path + " in body must be of type " + expected + ": " + Json.writeText(actual);
    add(Type.TYPE_INVALID, path, actual, detail);
  }

  /** Checks {@code enum}, which never allows null, even if it lists it. */
  private void validateEnum(StructuralSchema schema, @Nullable Object value, String path) {
    JsonArray allowed = schema.source().list("enum");
    if (allowed == null
        || allowed.isEmpty()
        || value != null && allowed.stream().anyMatch(each -> Json.equal(each, value))) {
      return;
    }
    String names =
        allowed.stream()
            .map(each -> Json.writeText(each instanceof String ? each : Json.writeText(each)))
            .collect(Collectors.joining(", "));
    add(Type.NOT_SUPPORTED, path, value, "supported values: " + names);
  }

  private void validateString(StructuralSchema schema, String text, String path) {
    int length = text.codePointCount(0, text.length());
    Long maxLength = schema.source().integer("maxLength");
    Long minLength = schema.source().integer("minLength");
    var pattern = schema.pattern();
    if (maxLength != null && length > maxLength) {
      String unit = maxLength == 1 ? " byte" : " bytes";
      add(Type.TOO_LONG, path, text, "may not be more than " + maxLength + unit);
    } else if (minLength != null && length < minLength) {
      addInvalid(path, text, "should be at least " + minLength + " chars long");
    } else if (pattern != null && !pattern.matcher(text).find()) {
      addInvalid(path, text, "should match '" + pattern + "'");
    }
    String format = schema.source().string("format", "");
    if (!format.isEmpty() && isOfType(schema, text) && !Formats.matches(format, text)) {
      addTypeError(path, format, text);
    }
  }

  private void validateNumber(StructuralSchema schema, Number number, String path) {
    for (FieldError error : NumberConstraints.validate(schema, number, path)) {
      add(error.type(), error.field(), error.value(), error.detail());
    }
  }

  private void validateItems(
      StructuralSchema schema, JsonArray items, @Nullable Object old, String path) {
    StructuralSchema item = schema.items();
    if (item != null) {
      Map<Object, Object> before = byKeys(schema, old);
      for (int i = 0; i < items.size(); i++) {
        Object each = items.get(i);
        Object oldItem =
            before.isEmpty()
                ? NO_OLD_VALUE
                : before.getOrDefault(schema.itemKey(each), NO_OLD_VALUE);
        validateValue(item, each, oldItem, path + "[" + i + "]");
      }
    }
    validateSize(schema, "minItems", "maxItems", items.size(), path);
  }

  /** Indexes the old items by key. The result is empty unless the list type is map. */
  private static Map<Object, Object> byKeys(StructuralSchema schema, @Nullable Object old) {
    Map<Object, Object> items = new HashMap<>();
    if (schema.listType().equals("map") && old instanceof JsonArray before) {
      for (Object each : before) {
        Object itemKey = schema.itemKey(each);
        if (itemKey != null && each != null) {
          items.putIfAbsent(itemKey, each);
        }
      }
    }
    return items;
  }

  private void validateSize(
      StructuralSchema schema, String minKey, String maxKey, long size, String path) {
    Long min = schema.source().integer(minKey);
    if (min != null && size < min) {
      String unit = minKey.equals("minItems") ? " items" : " properties";
      addInvalid(path, size, "should have at least " + min + unit);
    }
    Long max = schema.source().integer(maxKey);
    if (max != null && size > max) {
      add(Type.TOO_MANY, path, size, "must have at most " + max + (max == 1 ? " item" : " items"));
    }
  }

  private void validateObject(
      StructuralSchema schema, JsonObject object, @Nullable Object old, String path) {
    validateSize(schema, "minProperties", "maxProperties", object.size(), path);
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      StructuralSchema known = schema.field(key);
      if (known != null) {
        Object before =
            old instanceof JsonObject oldObject && oldObject.has(key)
                ? oldObject.get(key)
                : NO_OLD_VALUE;
        validateValue(known, object.valueAt(i), before, join(path, key));
      } else if (schema.forbidsAdditional()) {
        add(Type.INVALID, path, key, join(path, key) + " in body is a forbidden property");
      }
    }
    for (String key : schema.source().strings("required")) {
      if (!object.has(key)) {
        add(Type.REQUIRED, join(path, key), null, "");
      }
    }
  }

  private void validateJunctors(StructuralSchema schema, Object value, String path) {
    if (!schema.hasJunctors()) {
      return;
    }
    List<CustomResourceSchemaValidator> any = tryEach(schema.all("anyOf"), value, path);
    if (!any.isEmpty() && countValid(any) == 0) {
      addJunctorError(path, "must validate at least one schema (anyOf)");
      addClosest(any);
    }
    List<CustomResourceSchemaValidator> one = tryEach(schema.all("oneOf"), value, path);
    if (!one.isEmpty() && countValid(one) != 1) {
      String found = countValid(one) == 0 ? "none valid" : countValid(one) + " valid alternatives";
      addJunctorError(path, "must validate one and only one schema (oneOf). Found " + found);
      if (countValid(one) == 0) {
        addClosest(one);
      }
    }
    List<CustomResourceSchemaValidator> all = tryEach(schema.all("allOf"), value, path);
    if (countValid(all) != all.size()) {
      all.forEach(each -> errors.addAll(each.errors));
      String none = countValid(all) == 0 ? ". None validated" : "";
      addJunctorError(path, "must validate all the schemas (allOf)" + none);
    }
    StructuralSchema not = schema.not();
    if (not != null && countValid(tryEach(List.of(not), value, path)) == 1) {
      addJunctorError(path, "must not validate the schema (not)");
    }
  }

  private void addJunctorError(String path, String message) {
    add(Type.INVALID, "", "", Json.writeText(path) + " " + message);
  }

  /** Adds the errors of the alternative that applies to the largest part of the value. */
  private void addClosest(List<CustomResourceSchemaValidator> failed) {
    CustomResourceSchemaValidator closest = failed.getFirst();
    for (CustomResourceSchemaValidator each : failed) {
      closest = each.checkedValues > closest.checkedValues ? each : closest;
    }
    errors.addAll(closest.errors);
  }

  private List<CustomResourceSchemaValidator> tryEach(
      List<StructuralSchema> schemas, Object value, String path) {
    List<CustomResourceSchemaValidator> results = new ArrayList<>();
    for (StructuralSchema schema : schemas) {
      CustomResourceSchemaValidator validator = new CustomResourceSchemaValidator(base);
      validator.validateValue(schema, value, NO_OLD_VALUE, path);
      results.add(validator);
    }
    return results;
  }

  private static long countValid(List<CustomResourceSchemaValidator> results) {
    return results.stream().filter(result -> result.errors.isEmpty()).count();
  }

  private static String join(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }
}
