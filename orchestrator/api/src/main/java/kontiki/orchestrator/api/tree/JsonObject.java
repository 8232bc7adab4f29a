package kontiki.orchestrator.api.tree;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object that keeps its keys in insertion order, with keys and values interleaved in one
 * array.
 *
 * <p>Values are {@code JsonObject}, {@link JsonArray}, {@code String}, {@code Long}, {@code
 * Double}, {@link BigInteger} (for integers beyond 64 bits), {@code Boolean} or null. Any other
 * list is copied into a {@code JsonArray}, an {@code Integer} becomes a {@code Long}, and anything
 * else causes an IllegalArgumentException. Equality ignores the order of keys but not the order of
 * list items.
 *
 * <p>Mutable and not thread-safe. A tree that is shared between threads must not be modified: take
 * a {@link #deepCopy} first. Lookups are linear in small objects. Objects with {@value
 * #INDEX_THRESHOLD} or more keys have an index, so building a very large object takes linear time.
 */
public final class JsonObject {
  private static final int INDEX_THRESHOLD = 24;
  private static final @Nullable Object[] EMPTY_ENTRIES = {};

  private @Nullable Object[] entries;
  private int size;
  private @Nullable Index index;

  /**
   * Maps keys to the positions at which they were inserted. Each removal shifts later keys down by
   * one, so a key is at most {@code removals} positions before its recorded position.
   */
  private static final class Index {
    static final int MAX_REMOVALS = 256;

    final Map<String, Integer> positions;
    int removals;

    Index(int size) {
      positions = new HashMap<>(size * 2);
    }
  }

  public JsonObject() {
    entries = EMPTY_ENTRIES;
  }

  /** Creates an empty object with room for {@code capacity} keys. */
  public JsonObject(int capacity) {
    entries = capacity == 0 ? EMPTY_ENTRIES : new @Nullable Object[capacity * 2];
  }

  /** Creates an object from alternating keys and values. */
  public static JsonObject of(@Nullable Object... keysAndValues) {
    if (keysAndValues.length % 2 != 0) {
      throw new IllegalArgumentException("odd number of arguments: expected key/value pairs");
    }
    JsonObject object = new JsonObject(keysAndValues.length / 2);
    for (int i = 0; i < keysAndValues.length; i += 2) {
      object.put((String) Objects.requireNonNull(keysAndValues[i]), keysAndValues[i + 1]);
    }
    return object;
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public String keyAt(int position) {
    Objects.checkIndex(position, size);
    return (String) Objects.requireNonNull(entries[2 * position]);
  }

  public @Nullable Object valueAt(int position) {
    Objects.checkIndex(position, size);
    return entries[2 * position + 1];
  }

  public void setValueAt(int position, @Nullable Object value) {
    Objects.checkIndex(position, size);
    entries[2 * position + 1] = treeValue(value);
  }

  /** Returns the position of a key, or -1 if it is absent. */
  public int indexOf(String key) {
    if (size >= INDEX_THRESHOLD) {
      Integer indexedPosition = ensureIndex().positions.get(key);
      return indexedPosition == null ? -1 : currentPosition(indexedPosition, key);
    }
    int end = 2 * size;
    int hash = key.hashCode();
    for (int i = 0; i < end; i += 2) {
      // A string caches its hash, so most keys are rejected without reading their characters.
      if (entries[i] instanceof String other && other.hashCode() == hash && key.equals(other)) {
        return i >> 1;
      }
    }
    return -1;
  }

  private int currentPosition(int indexedPosition, String key) {
    int position = Math.min(indexedPosition, size - 1);
    while (!key.equals(entries[2 * position])) {
      position--;
    }
    return position;
  }

  private Index ensureIndex() {
    Index current = index;
    if (current == null) {
      current = new Index(size);
      for (int i = 0; i < size; i++) {
        current.positions.put(keyAt(i), i);
      }
      index = current;
    }
    return current;
  }

  public boolean has(String key) {
    return indexOf(key) >= 0;
  }

  /** Returns the value of a key, or null if the key is absent or its value is null. */
  public @Nullable Object get(String key) {
    int position = indexOf(key);
    return position < 0 ? null : entries[2 * position + 1];
  }

  /** Sets a key. An existing key keeps its position, and a new key is appended. */
  public JsonObject put(String key, @Nullable Object value) {
    int position = indexOf(key);
    if (position >= 0) {
      entries[2 * position + 1] = treeValue(value);
    } else {
      append(key, value);
    }
    return this;
  }

  /** Sets a key, or removes it if the value is null. */
  public void putOrRemove(String key, @Nullable Object value) {
    if (value == null) {
      remove(key);
    } else {
      put(key, value);
    }
  }

  public JsonObject putUnlessNull(String key, @Nullable Object value) {
    return value == null ? this : put(key, value);
  }

  /** Sets a key unless the value is an empty string, list or object. */
  public JsonObject putUnlessEmpty(String key, Object value) {
    boolean empty =
        value.equals("")
            || value instanceof List<?> list && list.isEmpty()
            || value instanceof JsonObject object && object.isEmpty();
    return empty ? this : put(key, value);
  }

  /** Appends a key without checking for duplicates. The caller must know that the key is absent. */
  public void append(String key, @Nullable Object value) {
    appendTreeValue(key, treeValue(value));
  }

  /** Like {@link #append}, for a value that needs no conversion. */
  void appendTreeValue(String key, @Nullable Object value) {
    if (2 * size == entries.length) {
      entries = Arrays.copyOf(entries, Math.max(8, entries.length * 2));
    }
    entries[2 * size] = key;
    entries[2 * size + 1] = value;
    if (index != null) {
      index.positions.put(key, size);
    }
    size++;
  }

  /** Removes a key and returns its value. */
  public @Nullable Object remove(String key) {
    int position = indexOf(key);
    if (position < 0) {
      return null;
    }
    Object removed = entries[2 * position + 1];
    removeAt(position);
    return removed;
  }

  public void removeAt(int position) {
    Objects.checkIndex(position, size);
    if (index != null) {
      index.positions.remove(keyAt(position));
      index = ++index.removals > Index.MAX_REMOVALS ? null : index;
    }
    int after = 2 * (position + 1);
    System.arraycopy(entries, after, entries, after - 2, 2 * size - after);
    size--;
    entries[2 * size] = null;
    entries[2 * size + 1] = null;
  }

  /** Returns the value of a key if it is a string, otherwise null. */
  public @Nullable String string(String key) {
    return get(key) instanceof String text ? text : null;
  }

  public String string(String key, String fallback) {
    return get(key) instanceof String text ? text : fallback;
  }

  /** Returns the value of a key if it is an object, otherwise null. */
  public @Nullable JsonObject object(String key) {
    return get(key) instanceof JsonObject object ? object : null;
  }

  /** Returns the object under a key, first inserting an empty one if there is none. */
  public JsonObject ensureObject(String key) {
    if (get(key) instanceof JsonObject object) {
      return object;
    }
    JsonObject created = new JsonObject();
    put(key, created);
    return created;
  }

  /** Returns the value of a key if it is a list, otherwise null. */
  public @Nullable JsonArray list(String key) {
    return get(key) instanceof JsonArray list ? list : null;
  }

  /** Returns the list under a key, first inserting an empty one if there is none. */
  public JsonArray ensureList(String key) {
    if (get(key) instanceof JsonArray list) {
      return list;
    }
    JsonArray created = new JsonArray();
    put(key, created);
    return created;
  }

  /** Returns the objects in the list under a key, skipping items of other types. */
  public List<JsonObject> objects(String key) {
    return get(key) instanceof JsonArray items ? items.objects() : List.of();
  }

  /** Returns the strings in the list under a key, skipping items of other types. */
  public List<String> strings(String key) {
    return get(key) instanceof JsonArray items ? items.strings() : List.of();
  }

  /** Returns the value of a key if it is a 64-bit integer, otherwise null. */
  public @Nullable Long integer(String key) {
    return get(key) instanceof Long number ? number : null;
  }

  public long integer(String key, long fallback) {
    return get(key) instanceof Long number ? number : fallback;
  }

  /** Returns whether the value of a key is {@code true}. */
  public boolean bool(String key) {
    return Boolean.TRUE.equals(get(key));
  }

  /** Returns the value at a path of keys, or null if there is none. */
  public @Nullable Object at(String... path) {
    Object node = this;
    for (String key : path) {
      if (!(node instanceof JsonObject object)) {
        return null;
      }
      node = object.get(key);
    }
    return node;
  }

  public @Nullable String stringAt(String... path) {
    return at(path) instanceof String text ? text : null;
  }

  public @Nullable JsonObject objectAt(String... path) {
    return at(path) instanceof JsonObject object ? object : null;
  }

  /** Returns the string at a path of keys, or an empty string if there is none. */
  public String stringOrEmpty(String... path) {
    return at(path) instanceof String text ? text : "";
  }

  /** Returns the object at a path of keys, or a new empty object that is not inserted. */
  public JsonObject objectOrEmpty(String... path) {
    return at(path) instanceof JsonObject object ? object : new JsonObject();
  }

  public @Nullable JsonArray listAt(String... path) {
    return at(path) instanceof JsonArray list ? list : null;
  }

  public @Nullable Long integerAt(String... path) {
    return at(path) instanceof Long number ? number : null;
  }

  public void forEach(BiConsumer<String, @Nullable Object> action) {
    for (int i = 0; i < size; i++) {
      action.accept(keyAt(i), valueAt(i));
    }
  }

  public List<String> keys() {
    List<String> keys = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      keys.add(keyAt(i));
    }
    return keys;
  }

  /** Returns a copy that shares no objects or lists with this one. */
  public JsonObject deepCopy() {
    JsonObject copy = new JsonObject(size);
    for (int i = 0; i < size; i++) {
      copy.appendTreeValue(keyAt(i), deepCopyOf(valueAt(i)));
    }
    return copy;
  }

  /** Returns a deep copy of any tree value. */
  public static @Nullable Object deepCopyOf(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      return object.deepCopy();
    }
    return value instanceof JsonArray items ? items.deepCopy() : value;
  }

  /** Converts a value to the type that represents it in a tree. */
  static @Nullable Object treeValue(@Nullable Object value) {
    return value instanceof String || value instanceof JsonObject ? value : otherTreeValue(value);
  }

  private static @Nullable Object otherTreeValue(@Nullable Object value) {
    return switch (value) {
      case null -> null;
      case JsonArray array -> array;
      case Long number -> number;
      case Boolean flag -> flag;
      case Double number -> number;
      case BigInteger number -> number;
      case Integer number -> number.longValue();
      case List<?> items -> JsonArray.copyOf(items);
      default ->
          throw new IllegalArgumentException(
              "unsupported type for a JSON value: " + value.getClass());
    };
  }

  @Override
  public boolean equals(@Nullable Object other) {
    if (this == other) {
      return true;
    }
    if (!(other instanceof JsonObject object) || object.size != size) {
      return false;
    }
    for (int i = 0; i < size; i++) {
      String key = keyAt(i);
      int otherPosition =
          i < object.size && key.equals(object.entries[2 * i]) ? i : object.indexOf(key);
      if (otherPosition < 0
          || !Json.equal(entries[2 * i + 1], object.entries[2 * otherPosition + 1])) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int hashCode() {
    int hash = size;
    for (int i = 0; i < size; i++) {
      hash += keyAt(i).hashCode() ^ Json.hash(valueAt(i)) * 31;
    }
    return hash;
  }

  /** Returns this object as compact JSON. */
  @Override
  public String toString() {
    return Json.writeText(this);
  }
}
