package kontiki.orchestrator.api.tree;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A mutable JSON array of tree values (see {@link JsonObject}) or nulls. Not thread-safe. */
public final class JsonArray extends ArrayList<Object> {
  public JsonArray() {
    super(4);
  }

  public JsonArray(int capacity) {
    super(capacity);
  }

  public static JsonArray of(Object... items) {
    return copyOf(List.of(items));
  }

  /** Returns an array of the given items, converted to tree values as in {@link JsonObject#put}. */
  public static JsonArray copyOf(List<?> items) {
    JsonArray array = new JsonArray(items.size());
    for (Object item : items) {
      array.append(JsonObject.treeValue(item));
    }
    return array;
  }

  /** Adds an item, which may be null. */
  public void append(@Nullable Object item) {
    addNullable(this, item);
  }

  private static void addNullable(ArrayList<@Nullable Object> list, @Nullable Object item) {
    list.add(item);
  }

  /** Returns the items that are objects. */
  public List<JsonObject> objects() {
    List<JsonObject> objects = new ArrayList<>(size());
    for (Object item : this) {
      if (item instanceof JsonObject object) {
        objects.add(object);
      }
    }
    return objects;
  }

  /** Returns the items that are strings. */
  public List<String> strings() {
    List<String> strings = new ArrayList<>(size());
    for (Object item : this) {
      if (item instanceof String text) {
        strings.add(text);
      }
    }
    return strings;
  }

  public JsonArray deepCopy() {
    JsonArray copy = new JsonArray(size());
    for (Object item : this) {
      copy.append(JsonObject.deepCopyOf(item));
    }
    return copy;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    if (!(other instanceof JsonArray array) || array.size() != size()) {
      return false;
    }
    for (int i = 0; i < size(); i++) {
      if (!Json.equal(get(i), array.get(i))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int hashCode() {
    int hash = 1;
    for (Object item : this) {
      hash = 31 * hash + Json.hash(item);
    }
    return hash;
  }
}
