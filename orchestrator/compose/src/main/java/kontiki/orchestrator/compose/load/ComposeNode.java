package kontiki.orchestrator.compose.load;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;
import org.jspecify.annotations.Nullable;

/**
 * An immutable YAML value with its location. A missing key reads as a null value at the location of
 * its parent, so lookups can be chained.
 *
 * @param value a mapping, a sequence, a String, Long, Double or Boolean, or null
 */
public record ComposeNode(SourceLocation location, @Nullable Object value, MergeTag tag) {
  /** How a value is combined with that of an earlier file. */
  public enum MergeTag {
    MERGE,
    OVERRIDE,
    RESET
  }

  private record Mapping(Map<String, ComposeNode> entries) {}

  private record Sequence(List<ComposeNode> items) {}

  static ComposeNode at(SourceLocation location) {
    return new ComposeNode(location, null, MergeTag.MERGE);
  }

  /** Returns a JSON tree as a node, in which null stands for {@code !reset}. */
  static ComposeNode of(SourceLocation location, @Nullable Object json) {
    if (json instanceof JsonObject object) {
      Map<String, ComposeNode> entries = new LinkedHashMap<>();
      object.forEach((key, child) ->
          entries.put(key, of(new SourceLocation(location.file(), location.line(), key), child)));
      return at(location).withEntries(entries);
    }
    if (json instanceof JsonArray array) {
      return at(location).withItems(array.stream().map(item -> of(location, item)).toList());
    }
    return new ComposeNode(location, json, json == null ? MergeTag.RESET : MergeTag.MERGE);
  }

  public boolean isSet() {
    return value != null;
  }

  public boolean isTrue() {
    return Boolean.TRUE.equals(value);
  }

  public boolean isFalse() {
    return Boolean.FALSE.equals(value);
  }

  boolean isMap() {
    return value instanceof Mapping;
  }

  boolean isList() {
    return value instanceof Sequence;
  }

  /** Returns the entries in file order, or none if this is not a mapping. */
  public Map<String, ComposeNode> entries() {
    return value instanceof Mapping mapping ? mapping.entries() : Map.of();
  }

  /** Returns no items if this is not a list. */
  public List<ComposeNode> items() {
    return value instanceof Sequence sequence ? sequence.items() : List.of();
  }

  public ComposeNode get(String... path) {
    ComposeNode node = this;
    for (String key : path) {
      node = node.entries().getOrDefault(key, at(node.location));
    }
    return node;
  }

  public ComposeNode require(String key) {
    if (!get(key).isSet()) {
      throw error("'" + key + "' is required");
    }
    return get(key);
  }

  public ComposeNode or(ComposeNode fallback) {
    return isSet() ? this : fallback;
  }

  /** Returns a scalar as text, and null as an empty string. */
  public String text() {
    if (isMap() || isList()) {
      throw error("expected a single value; quote text that contains ': ' or brackets");
    }
    return value instanceof Double number
        ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
        : Objects.toString(value, "");
  }

  public String text(String fallback) {
    return text().isEmpty() ? fallback : text();
  }

  public boolean is(String text) {
    return text.equals(value);
  }

  public List<String> texts() {
    return items().stream().map(ComposeNode::text).toList();
  }

  public long integer(long fallback) {
    return value instanceof Long number ? number : fallback;
  }

  /** Returns a duration in seconds, rounded up, or the fallback if it is not set. */
  public long seconds(long fallback) {
    Long nanos = isSet() ? GoDuration.parse(text()) : null;
    return nanos == null ? fallback : Math.ceilDiv(nanos, 1_000_000_000L);
  }

  public ComposeException error(String message) {
    return location.error(message);
  }

  ComposeNode withValue(@Nullable Object scalar) {
    return new ComposeNode(location, scalar, tag);
  }

  ComposeNode withEntries(Map<String, ComposeNode> entries) {
    return withValue(new Mapping(Collections.unmodifiableMap(entries)));
  }

  ComposeNode withItems(List<ComposeNode> items) {
    return withValue(new Sequence(List.copyOf(items)));
  }

  /** Returns a mapping with this node's entries, if any, and the key set to a node or a scalar. */
  ComposeNode with(String key, @Nullable Object child) {
    Map<String, ComposeNode> entries = new LinkedHashMap<>(entries());
    entries.put(key, child instanceof ComposeNode node ? node : at(location).withValue(child));
    return withEntries(entries);
  }

  ComposeNode withDefault(String key, Object child) {
    return get(key).isSet() ? this : with(key, child);
  }

  ComposeNode withDefaultMap(String key) {
    return withDefault(key, at(location).withEntries(Map.of()));
  }

  /** Changes the value of a key if it is set. */
  ComposeNode update(String key, UnaryOperator<ComposeNode> change) {
    return get(key).isSet() ? with(key, change.apply(get(key))) : this;
  }

  ComposeNode without(String key) {
    return filter((name, _) -> !name.equals(key));
  }

  ComposeNode filter(BiPredicate<String, ComposeNode> keep) {
    Map<String, ComposeNode> entries = new LinkedHashMap<>(entries());
    entries.entrySet().removeIf(entry -> !keep.test(entry.getKey(), entry.getValue()));
    return isMap() ? withEntries(entries) : this;
  }

  /** Changes each entry of a mapping, or each item of a list under the key "*". */
  ComposeNode map(BiFunction<String, ComposeNode, ComposeNode> change) {
    if (isList()) {
      return withItems(items().stream().map(item -> change.apply("*", item)).toList());
    }
    Map<String, ComposeNode> entries = new LinkedHashMap<>(entries());
    entries.replaceAll(change);
    return isMap() ? withEntries(entries) : this;
  }

  /** Returns a JSON tree in which {@code escape} was applied to each string value. */
  public @Nullable Object toJson(UnaryOperator<String> escape) {
    if (isMap()) {
      JsonObject object = new JsonObject();
      entries().forEach((key, child) -> object.append(key, child.toJson(escape)));
      return object;
    }
    if (isList()) {
      JsonArray array = new JsonArray();
      items().forEach(item -> array.append(item.toJson(escape)));
      return array;
    }
    return value instanceof String text ? escape.apply(text) : value;
  }
}
