package kontiki.orchestrator.api.patch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Applies JSON patches (RFC 6902), with the deviations of Kubernetes: a negative index counts from
 * the end of a list, a missing value is null, and text before the first slash of a path is ignored.
 * Pure: neither argument is modified.
 */
public final class JsonPatch {
  /** The maximum number of operations in a patch, the same as in kube-apiserver. */
  public static final int MAX_OPERATIONS = 10_000;

  /**
   * The maximum number of bytes of JSON that a patch may copy (as in kube-apiserver) or move to a
   * deeper level.
   */
  public static final int MAX_COPIED_BYTES = 3 << 20;

  private JsonPatch() {}

  /**
   * Returns the object with all operations applied in order.
   *
   * @param patch a list of operations
   * @throws PatchException if the patch is malformed or does not apply, or if a test operation
   *     fails
   */
  public static JsonObject apply(JsonObject object, @Nullable Object patch) {
    return apply(object, patch, _ -> {});
  }

  /**
   * Like {@link #apply(JsonObject, Object)}.
   *
   * @param beforeCopy gets each value that a copy operation is about to duplicate, and may throw
   */
  public static JsonObject apply(
      JsonObject object, @Nullable Object patch, Consumer<@Nullable Object> beforeCopy) {
    if (patch == null) {
      return object.deepCopy();
    }
    if (!(patch instanceof JsonArray operations)) {
      throw PatchException.malformed("a JSON patch must be a list of operations");
    }
    if (operations.size() > MAX_OPERATIONS) {
      throw PatchException.malformed(
          "The allowed maximum operations in a JSON patch is %d, got %d"
              .formatted(MAX_OPERATIONS, operations.size()));
    }
    JsonObject root = JsonObject.of("", object.deepCopy());
    long copied = 0;
    for (Object operation : operations) {
      if (!(operation instanceof JsonObject one)) {
        throw PatchException.malformed("each JSON patch operation must be an object");
      }
      copied += applyOperation(root, one, MAX_COPIED_BYTES - copied, beforeCopy);
      if (copied > MAX_COPIED_BYTES) {
        throw PatchException.inapplicable(
            "Unable to complete the copy, the accumulated size increase of copy is %d, exceeding the limit %d"
                .formatted(copied, MAX_COPIED_BYTES));
      }
    }
    if (root.get("") instanceof JsonObject result) {
      return result;
    }
    throw PatchException.inapplicable("the result of the patch is not an object");
  }

  /**
   * Applies one operation and returns the size of its copy, which it skips if that is too large.
   */
  private static long applyOperation(
      JsonObject root,
      JsonObject operation,
      long maxCopyBytes,
      Consumer<@Nullable Object> beforeCopy) {
    List<String> path = pointer(operation, "path");
    switch (operation.string("op", "")) {
      case "add" -> add(root, path, JsonObject.deepCopyOf(operation.get("value")));
      case "remove" -> remove(root, path);
      case "replace" -> replace(root, path, JsonObject.deepCopyOf(operation.get("value")));
      case "move" -> {
        List<String> from = pointer(operation, "from");
        if (path.size() > from.size() && path.subList(0, from.size()).equals(from)) {
          throw PatchException.inapplicable("cannot move a value into itself");
        }
        Object moved = find(root, from, "move");
        remove(root, from);
        if (path.size() <= from.size()) {
          put(root, path, moved);
          return 0;
        }
        // Checking the new depth reads the whole value, so it costs as much as a copy.
        add(root, path, moved);
        return Json.write(moved).length;
      }
      case "copy" -> {
        Object original = find(root, pointer(operation, "from"), "copy");
        int bytes = Json.write(original).length;
        if (bytes <= maxCopyBytes) {
          beforeCopy.accept(original);
          add(root, path, JsonObject.deepCopyOf(original));
        }
        return bytes;
      }
      case "test" -> {
        Object expected = operation.get("value");
        if (!Objects.equals(findOrNull(root, path), expected)) {
          throw PatchException.failedTest(
              "testing value %s failed: test failed".formatted(formatPath(path)));
        }
      }
      default ->
          throw PatchException.inapplicable(
              "Unexpected kind: " + operation.string("op", "unknown"));
    }
    return 0;
  }

  /** Parses a JSON pointer (RFC 6901) into segments, relative to the root wrapper. */
  private static List<String> pointer(JsonObject operation, String key) {
    String text = operation.string(key);
    if (text == null || !text.isEmpty() && !text.contains("/")) {
      throw PatchException.inapplicable(
          "%s operation: %s is missing or is not a JSON pointer"
              .formatted(operation.string("op", ""), key));
    }
    List<String> steps = new ArrayList<>();
    steps.add("");
    if (!text.isEmpty()) {
      for (String step : text.substring(text.indexOf('/') + 1).split("/", -1)) {
        steps.add(step.replace("~1", "/").replace("~0", "~"));
      }
    }
    return steps;
  }

  private static String formatPath(List<String> path) {
    return String.join("/", path);
  }

  private static @Nullable Object find(JsonObject root, List<String> path, String operation) {
    Object current = root;
    for (String step : path) {
      current = child(current, step, path, operation);
    }
    return current;
  }

  private static @Nullable Object findOrNull(JsonObject root, List<String> path) {
    try {
      return find(root, path, "test");
    } catch (PatchException absent) {
      return null;
    }
  }

  private static @Nullable Object child(
      @Nullable Object current, String step, List<String> path, String operation) {
    if (current instanceof JsonObject object && object.has(step)) {
      return object.get(step);
    }
    if (current instanceof JsonArray array) {
      return array.get(index(step, array.size() - 1, path, operation));
    }
    throw missing(path, operation);
  }

  private static PatchException missing(List<String> path, String operation) {
    return PatchException.inapplicable(
        "%s operation does not apply: doc is missing path: %s: missing value"
            .formatted(operation, formatPath(path)));
  }

  private static int index(String step, int maxIndex, List<String> path, String operation) {
    if (!step.matches("[-+]?\\d{1,9}")) {
      throw missing(path, operation);
    }
    int given = Integer.parseInt(step);
    int index = given < 0 ? maxIndex + 1 + given : given;
    if (index < 0 || index > maxIndex) {
      throw PatchException.inapplicable(
          "%s operation does not apply: index %d of %s is out of bounds"
              .formatted(operation, given, formatPath(path)));
    }
    return index;
  }

  private static @Nullable Object parent(JsonObject root, List<String> path, String operation) {
    return find(root, path.subList(0, path.size() - 1), operation);
  }

  private static void add(JsonObject root, List<String> path, @Nullable Object value) {
    // The first segment belongs to the root wrapper and does not count.
    checkDepth(value, JsonLimits.REQUEST.depth() - path.size() + 1);
    put(root, path, value);
  }

  private static void put(JsonObject root, List<String> path, @Nullable Object value) {
    String last = path.getLast();
    switch (parent(root, path, "add")) {
      case JsonObject object -> object.put(last, value);
      case JsonArray array -> {
        int at = last.equals("-") ? array.size() : index(last, array.size(), path, "add");
        array.addAll(at, Collections.singletonList(value));
      }
      case null, default -> throw missing(path, "add");
    }
  }

  /** Rejects a value that exceeds the nesting limit for stored objects. */
  private static void checkDepth(@Nullable Object value, int remainingDepth) {
    if (remainingDepth < 0
        || remainingDepth == 0 && (value instanceof JsonObject || value instanceof JsonArray)) {
      throw PatchException.inapplicable(
          "the patched object is nested deeper than %d levels"
              .formatted(JsonLimits.REQUEST.depth()));
    }
    if (value instanceof JsonObject object) {
      object.forEach((key, child) -> checkDepth(child, remainingDepth - 1));
    } else if (value instanceof JsonArray items) {
      items.forEach(item -> checkDepth(item, remainingDepth - 1));
    }
  }

  /**
   * Replaces a value. A missing object member is created: this violates RFC 6902, but Kubernetes
   * does it and controllers rely on it.
   */
  private static void replace(JsonObject root, List<String> path, @Nullable Object value) {
    if (parent(root, path, "replace") instanceof JsonArray) {
      var _ = find(root, path, "replace");
      remove(root, path);
    }
    add(root, path, value);
  }

  private static void remove(JsonObject root, List<String> path) {
    String last = path.getLast();
    switch (parent(root, path, "remove")) {
      case JsonObject object when object.has(last) -> object.remove(last);
      case JsonArray array -> array.remove(index(last, array.size() - 1, path, "remove"));
      case null, default -> throw missing(path, "remove");
    }
  }
}
