package kontiki.orchestrator.api.validation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Removes from the errors of an update those that the stored object already has for the same value,
 * so that an object stored under less strict rules stays updatable. Stateless.
 */
final class Ratcheting {
  /** One step of a field path: a list index or map key in brackets, or a field name. */
  private static final Pattern STEP = Pattern.compile("\\[([^]]*)]|[^.\\[]+");

  private static final Pattern INDEX = Pattern.compile("[0-9]{1,9}");

  /** The fields that identify a list item, in order of preference. */
  private static final List<String> ITEM_KEYS = List.of("name", "type");

  /**
   * What two errors must have in common to be the same error.
   *
   * @param place the steps of the field path, with each list index replaced by the item's key, so
   *     that an item may move in its list
   */
  private record Identity(
      FieldError.Type type, String detail, List<String> place, @Nullable Object value) {}

  private Ratcheting() {}

  /** Returns the errors of {@code object} that {@code stored} does not have, in order. */
  static List<FieldError> newErrors(
      List<FieldError> errors,
      JsonObject object,
      List<FieldError> storedErrors,
      JsonObject stored) {
    if (storedErrors.isEmpty()) {
      return errors;
    }
    Map<Identity, Deque<Long>> storedSizes = new HashMap<>();
    for (FieldError error : storedErrors) {
      storedSizes
          .computeIfAbsent(identity(error, stored), key -> new ArrayDeque<>())
          .add(size(error));
    }
    List<FieldError> remaining = new ArrayList<>();
    for (FieldError error : errors) {
      // Each stored error cancels only one, so that an invalid value cannot be copied.
      Deque<Long> sizes = storedSizes.get(identity(error, object));
      if (sizes == null || sizes.isEmpty() || sizes.remove() < size(error)) {
        remaining.add(error);
      }
    }
    return remaining;
  }

  /** Returns the size that exceeds a limit, or zero for other errors. It may not grow. */
  private static long size(FieldError error) {
    boolean overLimit =
        error.type() == FieldError.Type.TOO_LONG || error.type() == FieldError.Type.TOO_MANY;
    return overLimit && error.value() instanceof Long size ? size : 0;
  }

  private static Identity identity(FieldError error, JsonObject object) {
    List<String> place = new ArrayList<>();
    Object at = object;
    // Some paths of Kubernetes name no real field. Then the nearest parent stands for the value.
    Object nearest = object;
    for (Matcher step = STEP.matcher(error.field()); step.find(); ) {
      String name = step.group(1) == null ? step.group() : step.group(1);
      if (step.group(1) != null && !(at instanceof JsonObject) && INDEX.matcher(name).matches()) {
        int index = Integer.parseInt(name);
        at = at instanceof JsonArray list && index < list.size() ? list.get(index) : null;
        place.add(itemKey(at));
      } else {
        at = at instanceof JsonObject fields ? fields.get(name) : null;
        place.add(name);
      }
      nearest = at == null ? nearest : at;
    }
    Object value;
    if (error.type() == FieldError.Type.REQUIRED || size(error) > 0) {
      value = null;
    } else if (error.value() != null && error.value() != FieldError.OMITTED) {
      value = error.value();
    } else {
      value = nearest == object ? withoutMetadata(object) : nearest;
    }
    return new Identity(error.type(), error.detail(), place, value);
  }

  private static String itemKey(@Nullable Object item) {
    if (item instanceof JsonObject fields) {
      for (String key : ITEM_KEYS) {
        if (fields.get(key) instanceof String value) {
          return value;
        }
      }
    }
    return "";
  }

  private static JsonObject withoutMetadata(JsonObject object) {
    JsonObject rest = new JsonObject(object.size());
    object.forEach(rest::append);
    rest.remove("metadata");
    return rest;
  }
}
