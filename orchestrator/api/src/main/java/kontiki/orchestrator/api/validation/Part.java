package kontiki.orchestrator.api.validation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * A view of one nested object during validation, with its fields, its field path and the shared
 * error list. Paths are built only when there is an error, so validating a valid object is cheap.
 *
 * <p>Fields are addressed by key or by a path relative to this object. An empty key refers to the
 * object itself. Not thread-safe; use one root validator per object.
 */
final class Part {
  static final String IMMUTABLE = "field is immutable";
  static final String NOT_NEGATIVE = "must be greater than or equal to 0";
  private static final JsonObject NOTHING = new JsonObject(0);

  private final JsonObject fields;
  private final @Nullable Part parent;
  private final String key;
  private final int index;
  private final List<FieldError> errors;

  private Part(
      JsonObject fields, @Nullable Part parent, String key, int index, List<FieldError> errors) {
    this.fields = fields;
    this.parent = parent;
    this.key = key;
    this.index = index;
    this.errors = errors;
  }

  /** Returns a validator for the top-level object. */
  static Part root(JsonObject object) {
    return new Part(object, null, "", -1, new ArrayList<>());
  }

  List<FieldError> errors() {
    return errors;
  }

  JsonObject fields() {
    return fields;
  }

  /** Returns the full path of a field, such as {@code spec.containers[0].name}. */
  String path(String below) {
    StringBuilder path = new StringBuilder();
    write(path);
    if (!below.isEmpty()) {
      path.append(path.isEmpty() || below.startsWith("[") ? "" : ".").append(below);
    }
    return path.toString();
  }

  private void write(StringBuilder path) {
    if (parent != null) {
      parent.write(path);
    }
    path.append(path.isEmpty() || key.isEmpty() ? "" : ".").append(key);
    if (index >= 0) {
      path.append('[').append(index).append(']');
    }
  }

  // Field accessors.

  /** Returns whether a field is set and not null. */
  boolean has(String name) {
    return fields.get(name) != null;
  }

  boolean isEmpty() {
    return fields.isEmpty();
  }

  @Nullable Object value(String name) {
    return fields.get(name);
  }

  String text(String name) {
    return fields.string(name, "");
  }

  @Nullable Long number(String name) {
    return fields.integer(name);
  }

  long number(String name, long otherwise) {
    return fields.integer(name, otherwise);
  }

  boolean flag(String name) {
    return fields.bool(name);
  }

  List<String> texts(String name) {
    return has(name) ? fields.strings(name) : List.of();
  }

  /** Returns a validator for the object under a key, or for an empty object if there is none. */
  Part part(String name) {
    return part(name, name);
  }

  /**
   * Returns a validator for the object under a key that Kubernetes names differently in error
   * paths.
   */
  Part part(String name, String called) {
    JsonObject object = fields.object(name);
    return new Part(object == null ? NOTHING : object, this, called, -1, errors);
  }

  /** Returns a validator with the same path but different fields. */
  Part with(JsonObject others) {
    return new Part(others, parent, key, index, errors);
  }

  /** Returns a validator for each object in a list. */
  List<Part> parts(String name) {
    JsonArray list = fields.list(name);
    if (list == null || list.isEmpty()) {
      return List.of();
    }
    List<Part> parts = new ArrayList<>(list.size());
    for (Object item : list) {
      if (item instanceof JsonObject object) {
        parts.add(new Part(object, this, name, parts.size(), errors));
      }
    }
    return parts;
  }

  // Error reporting.

  void error(FieldError.Type type, String name, @Nullable Object value, String detail) {
    errors.add(new FieldError(type, path(name), value, detail));
  }

  void required(String name, String detail) {
    error(FieldError.Type.REQUIRED, name, null, detail);
  }

  void invalid(String name, @Nullable Object value, String detail) {
    error(FieldError.Type.INVALID, name, value, detail);
  }

  void forbidden(String name, String detail) {
    error(FieldError.Type.FORBIDDEN, name, null, detail);
  }

  void duplicate(String name, @Nullable Object value) {
    error(FieldError.Type.DUPLICATE, name, value, "");
  }

  void notFound(String name, @Nullable Object value) {
    error(FieldError.Type.NOT_FOUND, name, value, "");
  }

  void tooLong(String name, int most) {
    error(FieldError.Type.TOO_LONG, name, null, "may not be more than " + most + " bytes");
  }

  /** Reports an error if a list has more than the maximum number of items. */
  void tooMany(String name, int size, int most) {
    if (size > most) {
      error(FieldError.Type.TOO_MANY, name, (long) size, "must have at most " + most + " items");
    }
  }

  void unsupported(String name, @Nullable Object value, List<String> supported) {
    String names = supported.stream().map(Json::writeText).collect(Collectors.joining(", "));
    error(FieldError.Type.NOT_SUPPORTED, name, value, "supported values: " + names);
  }

  // Common rules.

  /** Checks that a string field is not empty, and returns whether it passed. */
  boolean present(String name) {
    boolean present = !text(name).isEmpty();
    if (!present) {
      required(name, "");
    }
    return present;
  }

  /** Checks that a field, if set, has one of the supported values. */
  void oneOf(String name, List<String> supported) {
    Object value = fields.get(name);
    if (value != null && !supported.contains(value)) {
      unsupported(name, value, supported);
    }
  }

  /** Checks that a field is set and has one of the supported values. */
  void chosen(String name, List<String> supported) {
    if (present(name)) {
      oneOf(name, supported);
    }
  }

  /** Reports each message from a {@code Names} check as an invalid-value error on the field. */
  void named(String name, String value, List<String> wrong) {
    for (String words : wrong) {
      invalid(name, value, words);
    }
  }

  /** Checks the format of a string field if it is not empty. */
  void formed(String name, Function<String, List<String>> form) {
    String value = text(name);
    if (!value.isEmpty()) {
      named(name, value, form.apply(value));
    }
  }

  /** Checks that a string field is set and has the given format. */
  void presentAndFormed(String name, Function<String, List<String>> form) {
    if (present(name)) {
      formed(name, form);
    }
  }

  void notNegative(String... names) {
    for (String name : names) {
      Long number = fields.integer(name);
      if (number != null && number < 0) {
        invalid(name, number, NOT_NEGATIVE);
      }
    }
  }

  void positive(String name) {
    Long number = fields.integer(name);
    if (number != null && number <= 0) {
      invalid(name, number, "must be greater than zero");
    }
  }

  void within(String name, long least, long most) {
    Long number = fields.integer(name);
    if (number != null && (number < least || number > most)) {
      invalid(name, number, "must be between " + least + " and " + most + ", inclusive");
    }
  }

  /** Checks that a field has the same value as in the old object. */
  void same(String name, JsonObject old) {
    if (!Objects.equals(fields.get(name), old.get(name))) {
      invalid(name, fields.get(name), IMMUTABLE);
    }
  }

  /** Checks that no two list items have the same value for a key. */
  static void distinct(List<Part> items, String name) {
    if (items.size() > 1) {
      Set<String> seen = new HashSet<>();
      for (Part item : items) {
        String value = item.text(name);
        if (!value.isEmpty() && !seen.add(value)) {
          item.duplicate(name, value);
        }
      }
    }
  }
}
