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
final class SchemaValidation {
  /** Marks a value that has no previous state. */
  private static final Object NEW = new Object();

  private final List<FieldError> errors = new ArrayList<>();

  private SchemaValidation() {}

  /**
   * Returns the validation errors of an object. Values that an update leaves unchanged are not
   * validated again, so that a stricter schema does not block all updates (ratcheting, KEP-4008).
   *
   * @param old the previous object, or null on create
   */
  static List<FieldError> validate(
      StructuralSchema schema, JsonObject object, @Nullable JsonObject old) {
    SchemaValidation checking = new SchemaValidation();
    checking.value(schema, object, old == null ? NEW : old, "");
    return checking.errors;
  }

  /** Returns the validation errors of a value at the given field path. */
  static List<FieldError> validate(StructuralSchema schema, Object value, String path) {
    SchemaValidation checking = new SchemaValidation();
    checking.value(schema, value, NEW, path);
    return checking.errors;
  }

  private void value(
      StructuralSchema schema, @Nullable Object value, @Nullable Object old, String path) {
    if (old != NEW && Objects.equals(value, old)) {
      return;
    }
    if (value == null && schema.nullable()) {
      return;
    }
    if (!isOfType(schema, value)) {
      String wanted = schema.isIntOrString() ? "integer,string" : schema.type();
      String given = typeOf(value);
      add(
          Type.TYPE_INVALID,
          path,
          given,
          "must be of type " + wanted + ": " + Json.writeText(given));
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
      case Number number -> number(schema, number, path);
      case JsonArray items -> items(schema, items, old, path);
      case JsonObject object -> object(schema, object, old, path);
      case null, default -> {
        // Booleans and nulls have no type-specific constraints.
      }
    }
    choices(schema, value, path);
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
      case Boolean truth -> "boolean";
      case Double real -> "number";
      case Number whole -> "integer";
      case null, default -> Json.kindOf(value);
    };
  }

  /** Adds an error in the usual format: the value, then a sentence that starts with the path. */
  private void wrong(String path, @Nullable Object value, String words) {
    add(Type.INVALID, path, value, words);
  }

  private void add(Type type, String path, @Nullable Object value, String words) {
    errors.add(new FieldError(type, path, value, path + " in body " + words));
  }

  private void text(StructuralSchema schema, String text, String path) {
    int length = text.codePointCount(0, text.length());
    Long longest = schema.source().integer("maxLength");
    if (longest != null && length > longest) {
      errors.add(
          new FieldError(Type.TOO_LONG, path, text, "may not be more than " + longest + " bytes"));
    }
    Long shortest = schema.source().integer("minLength");
    if (shortest != null && length < shortest) {
      wrong(path, text, "should be at least " + shortest + " chars long");
    }
    var pattern = schema.pattern();
    if (pattern != null && !pattern.matcher(text).find()) {
      wrong(path, text, "should match '" + pattern + "'");
    }
    String format = schema.source().string("format", "");
    if (!schema.isIntOrString() && !Formats.matches(format, text)) {
      add(Type.TYPE_INVALID, path, text, "must be of type " + format + ": " + Json.writeText(text));
    }
  }

  private void number(StructuralSchema schema, Number number, String path) {
    JsonObject source = schema.source();
    double value = number.doubleValue();
    if (source.get("maximum") instanceof Number highest) {
      boolean open = source.bool("exclusiveMaximum");
      if (value > highest.doubleValue() || open && value == highest.doubleValue()) {
        wrong(path, number, "should be less than " + (open ? "" : "or equal to ") + text(highest));
      }
    }
    if (source.get("minimum") instanceof Number lowest) {
      boolean open = source.bool("exclusiveMinimum");
      if (value < lowest.doubleValue() || open && value == lowest.doubleValue()) {
        wrong(
            path, number, "should be greater than " + (open ? "" : "or equal to ") + text(lowest));
      }
    }
    if (source.get("multipleOf") instanceof Number factor) {
      double times = value / factor.doubleValue();
      if (Math.abs(times - Math.rint(times)) > 1e-9) {
        wrong(path, number, "should be a multiple of " + text(factor));
      }
    }
  }

  private static String text(Number number) {
    return Json.writeText(number);
  }

  private void items(StructuralSchema schema, JsonArray items, @Nullable Object old, String path) {
    Long most = schema.source().integer("maxItems");
    if (most != null && items.size() > most) {
      tooMany(path, items.size(), most);
    }
    Long least = schema.source().integer("minItems");
    if (least != null && items.size() < least) {
      wrong(path, (long) items.size(), "should have at least " + least + " items");
    }
    StructuralSchema item = schema.items();
    Map<Object, Object> before = byKeys(schema, old);
    Set<Object> seen = new HashSet<>();
    for (int i = 0; i < items.size(); i++) {
      Object each = items.get(i);
      String at = path + "[" + i + "]";
      Object identity = identity(schema, each);
      if (item != null) {
        value(item, each, identity == null ? NEW : before.getOrDefault(identity, NEW), at);
      }
      if (identity != null && !seen.add(identity)) {
        errors.add(new FieldError(Type.DUPLICATE, at, identity, ""));
      }
    }
  }

  /** Indexes the old items by key. The result is empty unless the list type is map. */
  private static Map<Object, Object> byKeys(StructuralSchema schema, @Nullable Object old) {
    Map<Object, Object> items = new HashMap<>();
    if (schema.listType().equals("map") && old instanceof JsonArray before) {
      for (Object each : before) {
        Object identity = identity(schema, each);
        if (identity != null && each != null) {
          items.putIfAbsent(identity, each);
        }
      }
    }
    return items;
  }

  private void tooMany(String path, long count, long most) {
    String items = most == 1 ? " item" : " items";
    errors.add(new FieldError(Type.TOO_MANY, path, count, "must have at most " + most + items));
  }

  /**
   * Returns the identity of an item in a list of type set or map, or null if the list allows
   * duplicates.
   */
  private static @Nullable Object identity(StructuralSchema schema, @Nullable Object item) {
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

  private void object(
      StructuralSchema schema, JsonObject object, @Nullable Object old, String path) {
    Long most = schema.source().integer("maxProperties");
    if (most != null && object.size() > most) {
      tooMany(path, object.size(), most);
    }
    Long least = schema.source().integer("minProperties");
    if (least != null && object.size() < least) {
      wrong(path, (long) object.size(), "should have at least " + least + " properties");
    }
    for (String key : schema.source().strings("required")) {
      if (!object.has(key)) {
        errors.add(new FieldError(Type.REQUIRED, join(path, key), null, ""));
      }
    }
    if (schema.embedsResource()) {
      for (String key : new String[] {"apiVersion", "kind"}) {
        if (object.string(key, "").isEmpty()) {
          errors.add(new FieldError(Type.REQUIRED, join(path, key), null, "must not be empty"));
        }
      }
    }
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      StructuralSchema known = schema.properties().getOrDefault(key, schema.additional());
      if (known != null) {
        Object before = old instanceof JsonObject there && there.has(key) ? there.get(key) : NEW;
        value(known, object.valueAt(i), before, join(path, key));
      }
    }
  }

  private void choices(StructuralSchema schema, @Nullable Object value, String path) {
    for (StructuralSchema each : schema.all("allOf")) {
      value(each, value, NEW, path);
    }
    List<StructuralSchema> any = schema.all("anyOf");
    if (!any.isEmpty() && fitting(any, value, path) == 0) {
      unfit(path, "must validate at least one schema (anyOf)");
    }
    List<StructuralSchema> one = schema.all("oneOf");
    if (!one.isEmpty()) {
      long fitting = fitting(one, value, path);
      if (fitting != 1) {
        String found = fitting == 0 ? "none valid" : fitting + " valid alternatives";
        unfit(path, "must validate one and only one schema (oneOf). Found " + found);
      }
    }
    StructuralSchema not = schema.not();
    if (not != null && fits(not, value, path)) {
      unfit(path, "must not validate the schema (not)");
    }
  }

  private void unfit(String path, String words) {
    errors.add(new FieldError(Type.INVALID, path, "", Json.writeText(path) + " " + words));
  }

  private static long fitting(List<StructuralSchema> schemas, @Nullable Object value, String path) {
    return schemas.stream().filter(schema -> fits(schema, value, path)).count();
  }

  private static boolean fits(StructuralSchema schema, @Nullable Object value, String path) {
    SchemaValidation checking = new SchemaValidation();
    checking.value(schema, value, NEW, path);
    return checking.errors.isEmpty();
  }

  private static String join(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }
}
