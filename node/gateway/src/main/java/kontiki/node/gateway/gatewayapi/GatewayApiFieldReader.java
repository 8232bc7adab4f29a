package kontiki.node.gateway.gatewayapi;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * Reads one object in a spec. It tracks which fields were read, so that every other field that is
 * set can be reported, including fields of later API versions. Not thread-safe.
 *
 * <p>A missing required field or a value of the wrong type throws {@link IllegalArgumentException}.
 */
final class GatewayApiFieldReader {
  private final String path;
  private final Map<?, ?> values;
  private final Map<String, List<GatewayApiFieldReader>> read = new HashMap<>();

  private GatewayApiFieldReader(String path, Map<?, ?> values) {
    this.path = path;
    this.values = values;
  }

  /** Returns a reader for the spec of an object. */
  static GatewayApiFieldReader ofSpec(@Nullable Object spec) {
    return new GatewayApiFieldReader("spec", spec == null ? Map.of() : Json.map(spec));
  }

  /** Returns the path of a field, for messages: {@code spec.rules[0].name}. */
  String path(String name) {
    return path + "." + name;
  }

  String path() {
    return path;
  }

  private <T> Optional<T> value(String name, Class<T> type) {
    read.putIfAbsent(name, List.of());
    return Optional.ofNullable(values.get(name)).map(value -> cast(name, value, type));
  }

  private <T> T cast(String name, Object value, Class<T> type) {
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException(path(name) + " has the wrong type");
    }
    return type.cast(value);
  }

  private IllegalArgumentException missing(String name) {
    return new IllegalArgumentException(path(name) + " is required");
  }

  /** Returns the error for a field whose value the gateway does not implement. */
  IllegalArgumentException unsupported(String name) {
    return new IllegalArgumentException(unsupportedMessage(name));
  }

  String unsupportedMessage(String name) {
    return path(name) + " '" + values.get(name) + "' is not supported";
  }

  /** Returns whether a field is set, and marks it and its contents as read. */
  boolean has(String name) {
    return value(name, Object.class).isPresent();
  }

  Optional<String> text(String name) {
    return value(name, String.class);
  }

  String text(String name, String fallback) {
    return text(name).orElse(fallback);
  }

  String requiredText(String name) {
    return text(name).orElseThrow(() -> missing(name));
  }

  Optional<Integer> number(String name) {
    return value(name, Integer.class);
  }

  int requiredNumber(String name) {
    return number(name).orElseThrow(() -> missing(name));
  }

  boolean isTrue(String name) {
    return value(name, Boolean.class).orElse(false);
  }

  List<String> texts(String name) {
    List<?> items =
        has(name) ? cast(name, requireNonNull(values.get(name)), List.class) : List.of();
    return items.stream().map(item -> cast(name, item, String.class)).toList();
  }

  Map<String, String> textMap(String name) {
    GatewayApiFieldReader map = object(name);
    Map<String, String> texts = new HashMap<>();
    map.values.keySet().forEach(key -> texts.put(key.toString(), map.requiredText(key.toString())));
    return texts;
  }

  /** Returns a nested object, which has no fields if it is not set. */
  GatewayApiFieldReader object(String name) {
    if (read.getOrDefault(name, List.of()).isEmpty()) {
      Map<?, ?> inner = value(name, Map.class).orElse(Map.of());
      read.put(name, List.of(new GatewayApiFieldReader(path(name), inner)));
    }
    return requireNonNull(read.get(name)).getFirst();
  }

  Optional<GatewayApiFieldReader> optionalObject(String name) {
    return has(name) ? Optional.of(object(name)) : Optional.empty();
  }

  List<GatewayApiFieldReader> objects(String name) {
    if (has(name) && requireNonNull(read.get(name)).isEmpty()) {
      List<GatewayApiFieldReader> items = new ArrayList<>();
      for (Object item : cast(name, requireNonNull(values.get(name)), List.class)) {
        items.add(
            new GatewayApiFieldReader(
                path(name) + "[" + items.size() + "]", cast(name, item, Map.class)));
      }
      read.put(name, items);
    }
    return requireNonNull(read.get(name));
  }

  /**
   * Returns a message for the first field that is set but was not read.
   *
   * @param except fields of this object that are checked separately
   */
  Optional<String> findUnreadField(String... except) {
    List<String> skipped = List.of(except);
    return values.keySet().stream()
        .map(Object::toString)
        .filter(name -> !skipped.contains(name))
        .flatMap(this::unreadIn)
        .findFirst();
  }

  private Stream<String> unreadIn(String name) {
    List<GatewayApiFieldReader> children = read.get(name);
    return children == null
        ? Stream.of(path(name) + " is not supported")
        : children.stream().flatMap(child -> child.findUnreadField().stream());
  }
}
