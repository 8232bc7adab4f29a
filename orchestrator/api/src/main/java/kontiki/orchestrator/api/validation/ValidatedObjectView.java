package kontiki.orchestrator.api.validation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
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
final class ValidatedObjectView {
  static final String IMMUTABLE = "field is immutable";
  static final String NOT_NEGATIVE = "must be greater than or equal to 0";
  private static final JsonObject EMPTY = new JsonObject(0);

  private final JsonObject fields;
  private final @Nullable ValidatedObjectView parent;
  private final String key;
  private final int index;
  private final List<FieldError> errors;

  private ValidatedObjectView(
      JsonObject fields,
      @Nullable ValidatedObjectView parent,
      String key,
      int index,
      List<FieldError> errors) {
    this.fields = fields;
    this.parent = parent;
    this.key = key;
    this.index = index;
    this.errors = errors;
  }

  /** Returns a validator for the top-level object. */
  static ValidatedObjectView root(JsonObject object) {
    return new ValidatedObjectView(object, null, "", -1, new ArrayList<>());
  }

  List<FieldError> errors() {
    return errors;
  }

  JsonObject fields() {
    return fields;
  }

  /** Returns the full path of a field, such as {@code spec.containers[0].name}. */
  String path(String subPath) {
    StringBuilder path = new StringBuilder();
    appendPath(path);
    if (!subPath.isEmpty()) {
      path.append(path.isEmpty() || subPath.startsWith("[") ? "" : ".").append(subPath);
    }
    return path.toString();
  }

  private void appendPath(StringBuilder path) {
    if (parent != null) {
      parent.appendPath(path);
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

  String string(String name) {
    return fields.string(name, "");
  }

  @Nullable Long number(String name) {
    return fields.integer(name);
  }

  long number(String name, long fallback) {
    return fields.integer(name, fallback);
  }

  boolean bool(String name) {
    return fields.bool(name);
  }

  List<String> strings(String name) {
    return has(name) ? fields.strings(name) : List.of();
  }

  /** Returns a validator for the object under a key, or for an empty object if there is none. */
  ValidatedObjectView child(String name) {
    return child(name, name);
  }

  /** Returns a validator for the object at a key that Kubernetes renames in error paths. */
  ValidatedObjectView child(String name, String pathName) {
    JsonObject object = fields.object(name);
    return new ValidatedObjectView(object == null ? EMPTY : object, this, pathName, -1, errors);
  }

  /** Validates the object under a key, if it is set. */
  void ifSet(String name, Consumer<ValidatedObjectView> rules) {
    if (has(name)) {
      rules.accept(child(name));
    }
  }

  /** Returns a validator with the same path but different fields. */
  ValidatedObjectView withFields(JsonObject replacement) {
    return new ValidatedObjectView(replacement, parent, key, index, errors);
  }

  /** Returns a validator for each object in a list. */
  List<ValidatedObjectView> children(String name) {
    JsonArray list = fields.list(name);
    if (list == null || list.isEmpty()) {
      return List.of();
    }
    List<ValidatedObjectView> parts = new ArrayList<>(list.size());
    for (Object item : list) {
      if (item instanceof JsonObject object) {
        parts.add(new ValidatedObjectView(object, this, name, parts.size(), errors));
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

  /** Reports the field's own value as invalid. */
  void invalid(String name, String detail) {
    invalid(name, value(name), detail);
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

  void tooLong(String name, int max) {
    error(FieldError.Type.TOO_LONG, name, null, "may not be more than " + max + " bytes");
  }

  /** Reports a total size over its limit. A stored object may stay over it, but may not grow. */
  void tooLarge(String name, long size, int max) {
    error(FieldError.Type.TOO_LONG, name, size, "may not be more than " + max + " bytes");
  }

  /** Reports an error if a list has more than the maximum number of items. */
  void tooMany(String name, int size, int max) {
    if (size > max) {
      error(FieldError.Type.TOO_MANY, name, (long) size, "must have at most " + max + " items");
    }
  }

  void unsupported(String name, @Nullable Object value, List<String> supported) {
    String names = supported.stream().map(Json::writeText).collect(Collectors.joining(", "));
    error(FieldError.Type.NOT_SUPPORTED, name, value, "supported values: " + names);
  }

  // Common rules.

  /** Checks that a string field is not empty, and returns whether it passed. */
  boolean requireNonEmpty(String name) {
    return requireNonEmpty(name, "");
  }

  boolean requireNonEmpty(String name, String detail) {
    boolean present = !string(name).isEmpty();
    if (!present) {
      required(name, detail);
    }
    return present;
  }

  /** Checks that a list of strings is not empty. */
  void requireStrings(String name, String detail) {
    if (strings(name).isEmpty()) {
      required(name, detail);
    }
  }

  /** Checks that a list of objects is not empty, and returns its {@link #children}. */
  List<ValidatedObjectView> requireChildren(String name, String detail) {
    List<ValidatedObjectView> children = children(name);
    if (children.isEmpty()) {
      required(name, detail);
    }
    return children;
  }

  void forbidIfSet(String name, String detail) {
    if (has(name)) {
      forbidden(name, detail);
    }
  }

  /** Checks that a field has a supported value. A missing field counts as an empty string. */
  void requireSupported(String name, List<String> supported) {
    if (!supported.contains(string(name))) {
      unsupported(name, string(name), supported);
    }
  }

  /** Checks that a field, if set, has one of the supported values. */
  void oneOf(String name, List<String> supported) {
    Object value = fields.get(name);
    if (value != null && !supported.contains(value)) {
      unsupported(name, value, supported);
    }
  }

  /** Checks that a field is set and has one of the supported values. */
  void requireOneOf(String name, List<String> supported) {
    if (requireNonEmpty(name)) {
      oneOf(name, supported);
    }
  }

  /** Reports each message from a {@code Names} check as an invalid-value error on the field. */
  void addInvalid(String name, String value, List<String> details) {
    for (String detail : details) {
      invalid(name, value, detail);
    }
  }

  /** Checks the format of a string field if it is not empty. */
  void checkFormat(String name, Function<String, List<String>> format) {
    String value = string(name);
    if (!value.isEmpty()) {
      addInvalid(name, value, format.apply(value));
    }
  }

  /** Checks the format of a string field if it is present, even if it is empty. */
  void checkFormatIfPresent(String name, Function<String, List<String>> format) {
    if (has(name)) {
      addInvalid(name, string(name), format.apply(string(name)));
    }
  }

  /** Checks the format of each string in a list. */
  void checkEachFormat(String name, Function<String, List<String>> format) {
    List<String> values = strings(name);
    for (int i = 0; i < values.size(); i++) {
      addInvalid(name + "[" + i + "]", values.get(i), format.apply(values.get(i)));
    }
  }

  /** Checks that a string field is set and has the given format. */
  void requireFormat(String name, Function<String, List<String>> format) {
    if (requireNonEmpty(name)) {
      checkFormat(name, format);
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

  void checkRange(String name, long min, long max) {
    Long number = fields.integer(name);
    if (number != null && (number < min || number > max)) {
      invalid(name, number, "must be between " + min + " and " + max + ", inclusive");
    }
  }

  /** Checks that a field has the same value as in the old object. */
  void checkImmutable(String name, JsonObject old) {
    if (!Objects.equals(fields.get(name), old.get(name))) {
      invalid(name, fields.get(name), IMMUTABLE);
    }
  }

  /** Checks that no two list items have the same value for a key. */
  static void checkUnique(List<ValidatedObjectView> items, String name) {
    if (items.size() > 1) {
      Set<String> seen = new HashSet<>();
      for (ValidatedObjectView item : items) {
        String value = item.string(name);
        if (!value.isEmpty() && !seen.add(value)) {
          item.duplicate(name, value);
        }
      }
    }
  }
}
