package kontiki.orchestrator.api.schema;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.JsonWriter;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a JSON tree as an object of a given type, with the same result as unmarshalling it into a
 * Go struct and marshalling it again. It checks the type of every value, drops and reports unknown
 * fields, canonicalizes quantities, times and durations, and puts fields in Go's order. The result
 * shares no objects or lists with the input, except inside raw JSON fields.
 */
public final class TypedReader {
  private static final Consumer<String> IGNORE_UNKNOWN = path -> {};

  private final Consumer<String> unknownField;

  /** The steps to the current value: fields, map keys and list indexes. */
  private final ArrayList<Object> steps = new ArrayList<>();

  private String struct = "";

  private TypedReader(Consumer<String> unknownField) {
    this.unknownField = unknownField;
  }

  /** Decodes an object, silently dropping unknown fields. */
  public static JsonObject read(StructType type, JsonObject object) {
    return read(type, object, IGNORE_UNKNOWN);
  }

  /**
   * Decodes an object.
   *
   * @param unknownField receives the path of each unknown field, such as {@code
   *     spec.containers[0].foo}
   * @throws TypeMismatchException if a value does not match the type of its field
   */
  public static JsonObject read(StructType type, JsonObject object, Consumer<String> unknownField) {
    return new TypedReader(unknownField).struct(type, object);
  }

  /** Decodes a value of any schema at the given field path. */
  public static @Nullable Object readValue(
      Schema schema, @Nullable Object value, String fieldPath, Consumer<String> unknownField) {
    TypedReader reader = new TypedReader(unknownField);
    reader.steps.add(fieldPath);
    return value == null ? Canonical.zero(schema) : reader.value(schema, value);
  }

  private JsonObject struct(StructType type, JsonObject object) {
    String outerStruct = struct;
    struct = type.name();
    JsonObject canonical = new JsonObject(object.size() + 2);
    if (type.typed()) {
      typeMeta(object, canonical);
    }
    Canonical.emit(type, slots(type, object, true), canonical);
    struct = outerStruct;
    return canonical;
  }

  private void typeMeta(JsonObject object, JsonObject canonical) {
    for (String key : new String[] {"kind", "apiVersion"}) {
      Object value = object.get(key);
      if (value instanceof String text) {
        if (!text.isEmpty()) {
          canonical.append(key, text);
        }
      } else if (value != null) {
        throw mismatch(value, key, "string");
      }
    }
  }

  private @Nullable Object[] slots(StructType type, JsonObject object, boolean outermost) {
    @Nullable Object[] slots = new @Nullable Object[type.size()];
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      Field field = type.own(key);
      if (field != null) {
        slots[field.position()] = field(field, object.valueAt(i));
      } else if (outermost && !isKnownField(type, key)) {
        steps.add(key);
        unknownField.accept(path());
        steps.removeLast();
      }
    }
    if (type.inlines()) {
      inlined(type, object, slots);
    }
    return slots;
  }

  private static boolean isKnownField(StructType type, String key) {
    return type.typed() && (key.equals("kind") || key.equals("apiVersion"))
        || type.find(key) != null;
  }

  private void inlined(StructType type, JsonObject object, @Nullable Object[] slots) {
    for (int i = 0; i < type.size(); i++) {
      Field field = type.field(i);
      if (field.inline()) {
        StructType inner = field.schema().struct();
        JsonObject part = new JsonObject();
        Canonical.emit(inner, slots(inner, object, false), part);
        slots[i] = part;
      }
    }
  }

  private @Nullable Object field(Field field, @Nullable Object value) {
    if (value == null || isIgnored(field.schema(), value)) {
      return Canonical.ZERO;
    }
    steps.add(field);
    Object result = value(field.schema(), value);
    steps.removeLast();
    return result;
  }

  /** Kubernetes drops the {@code items} of a JSON schema unless it has a schema in it. */
  private static boolean isIgnored(Schema schema, Object value) {
    return schema.kind() == Schema.Kind.SCHEMA_OR_ARRAY
        && !(value instanceof JsonObject)
        && !(value instanceof JsonArray items && !items.isEmpty());
  }

  private String path() {
    StringBuilder path = new StringBuilder();
    for (Object step : steps) {
      if (step instanceof Integer index) {
        path.append('[').append(index).append(']');
      } else {
        path.append(path.isEmpty() ? "" : ".")
            .append(step instanceof Field field ? field.name() : step);
      }
    }
    return path.toString();
  }

  /** Returns the path as in Go's error messages: without map keys or list indexes. */
  private String fieldNames() {
    return steps.stream()
        .map(step -> step instanceof Field field ? "." + field.name() : "")
        .collect(Collectors.joining());
  }

  private Object value(Schema schema, Object value) {
    return switch (schema.kind()) {
      case STRUCT -> struct(schema.struct(), as(JsonObject.class, value, schema));
      case MAP -> map(schema.element(), as(JsonObject.class, value, schema));
      case LIST -> list(schema.element(), as(JsonArray.class, value, schema));
      case STRING -> as(String.class, value, schema);
      case BOOLEAN -> as(Boolean.class, value, schema);
      case INT32, INT64 -> integer(schema, value);
      case DOUBLE -> as(Number.class, value, schema).doubleValue();
      case BYTES -> base64(as(String.class, value, schema));
      case TIME, MICRO_TIME -> time(schema, as(String.class, value, schema));
      case DURATION -> duration(as(String.class, value, schema));
      case QUANTITY -> quantity(schema, value);
      case INT_OR_STRING ->
          value instanceof String ? value : integer(Schema.scalar(Schema.Kind.INT32), value);
      case ANY -> value;
      case STRINGS -> strings(schema, as(JsonArray.class, value, schema));
      case SCHEMA_OR_BOOL ->
          value instanceof Boolean
              ? value
              : struct(schema.struct(), as(JsonObject.class, value, schema));
      case SCHEMA_OR_ARRAY ->
          value instanceof JsonArray items
              ? list(Schema.struct(schema::struct), items)
              : struct(schema.struct(), as(JsonObject.class, value, schema));
      case SCHEMA_OR_STRINGS ->
          value instanceof JsonArray items
              ? strings(schema, items)
              : struct(schema.struct(), as(JsonObject.class, value, schema));
    };
  }

  private JsonObject map(Schema element, JsonObject map) {
    JsonObject result = new JsonObject(map.size());
    for (int i = 0; i < map.size(); i++) {
      // Go decodes null into empty bytes, which are then written as an empty string.
      Object value =
          map.valueAt(i) == null && element.kind() == Schema.Kind.BYTES ? "" : map.valueAt(i);
      steps.add(map.keyAt(i));
      result.append(map.keyAt(i), value == null ? Canonical.zero(element) : value(element, value));
      steps.removeLast();
    }
    return Canonical.sorted(result);
  }

  private JsonArray list(Schema element, JsonArray items) {
    JsonArray result = new JsonArray(items.size());
    for (int i = 0; i < items.size(); i++) {
      Object value = items.get(i);
      steps.add(i);
      result.append(value == null ? Canonical.zero(element) : value(element, value));
      steps.removeLast();
    }
    return result;
  }

  private JsonArray strings(Schema schema, JsonArray items) {
    JsonArray result = new JsonArray(items.size());
    for (Object item : items) {
      result.append(item == null ? "" : as(String.class, item, schema));
    }
    return result;
  }

  private Object integer(Schema schema, Object value) {
    if (!(value instanceof Long number)
        || schema.kind() == Schema.Kind.INT32 && number != (int) (long) number) {
      throw mismatch(value, "", schema.goType());
    }
    return number;
  }

  private Object base64(String text) {
    String plain =
        text.indexOf('\n') < 0 && text.indexOf('\r') < 0 ? text : text.replaceAll("[\r\n]", "");
    try {
      byte[] bytes = Base64.getDecoder().decode(plain);
      if (plain.length() % 4 != 0) {
        throw new IllegalArgumentException("the padding is missing");
      }
      return Base64.getEncoder().encodeToString(bytes);
    } catch (IllegalArgumentException malformed) {
      throw new TypeMismatchException(
          path(),
          "illegal base64 data at input byte "
              + Base64ErrorLocator.errorOffset(text)
              + " in "
              + path());
    }
  }

  private Object time(Schema schema, String text) {
    String canonical = Timestamps.canonical(text, schema.kind() == Schema.Kind.MICRO_TIME);
    if (canonical == null) {
      String form =
          schema.kind() == Schema.Kind.TIME
              ? "2006-01-02T15:04:05Z07:00"
              : "2006-01-02T15:04:05.000000Z07:00";
      throw new TypeMismatchException(
          path(),
          "parsing time %s as \"%s\": cannot parse %s in %s"
              .formatted(Json.writeText(text), form, Json.writeText(text), path()));
    }
    return canonical;
  }

  private Object duration(String text) {
    Long nanos = GoDuration.parse(text);
    if (nanos == null) {
      throw new TypeMismatchException(
          path(), "time: invalid duration " + Json.writeText(text) + " in " + path());
    }
    return GoDuration.format(nanos);
  }

  private Object quantity(Schema schema, Object value) {
    if (!(value instanceof String) && !(value instanceof Number)) {
      throw mismatch(value, "", schema.goType());
    }
    try {
      return Quantity.canonical(
          value instanceof Number ? Json.writeText(value) : value.toString().strip());
    } catch (IllegalArgumentException malformed) {
      String message = malformed.getMessage();
      throw new TypeMismatchException(path(), message == null ? Quantity.FORM : message);
    }
  }

  private <T> T as(Class<T> type, Object value, Schema schema) {
    if (!type.isInstance(value)) {
      throw mismatch(value, "", schema.goType());
    }
    return type.cast(value);
  }

  private TypeMismatchException mismatch(Object value, String key, String goType) {
    // Go includes the number in the message only if the target type is numeric too.
    boolean showNumber = value instanceof Number && goType.matches("int(32|64)");
    String description = showNumber ? "number " + Json.writeText(value) : Json.kindOf(value);
    if (!key.isEmpty()) {
      steps.add(key);
    }
    String message =
        "json: cannot unmarshal %s into Go struct field %s%s%s of type %s"
            .formatted(description, struct, fieldNames(), key.isEmpty() ? "" : "." + key, goType);
    return new TypeMismatchException(path(), message, conversionMessage(value, goType, message));
  }

  /** Returns the message of Go's unstructured converter for a value that must be a map or list. */
  private static String conversionMessage(Object value, String goType, String fallback) {
    String kind =
        switch (value) {
          case String text -> "string";
          case Boolean bool -> "bool";
          case Double real -> "float64";
          case Number whole -> "int64";
          case JsonArray list -> "slice";
          default -> "map";
        };
    return goType.startsWith("map[")
        ? "cannot restore map from " + kind
        : goType.startsWith("[]") ? "cannot restore slice from " + kind : fallback;
  }

  /** Builds a message such as {@code strict decoding error: unknown field "spec.x"}. */
  public static String strictError(Iterable<String> duplicates, Iterable<String> unknown) {
    StringBuilder message = new StringBuilder("strict decoding error: ");
    String separator = "";
    for (String field : duplicates) {
      message.append(separator).append("duplicate field ").append(quoted(field));
      separator = ", ";
    }
    for (String field : unknown) {
      message.append(separator).append("unknown field ").append(quoted(field));
      separator = ", ";
    }
    return message.toString();
  }

  private static String quoted(String text) {
    return new String(
        new JsonWriter(text.length() + 2).string(text).toByteArray(), StandardCharsets.UTF_8);
  }
}
