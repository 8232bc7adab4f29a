package kontiki.orchestrator.api.internal;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Reads and writes the optional fields of API objects. */
public final class JsonFields {
  private JsonFields() {}

  /** Returns the object under a key, or an empty one that is not inserted. */
  public static JsonObject objectOrEmpty(JsonObject object, String key) {
    JsonObject found = object.object(key);
    return found == null ? new JsonObject() : found;
  }

  /** Sets a field, or removes it if the value is null. */
  public static void putOrRemove(JsonObject object, String key, @Nullable Object value) {
    if (value == null) {
      object.remove(key);
    } else {
      object.put(key, value);
    }
  }

  public static void putUnlessNull(JsonObject object, String key, @Nullable Object value) {
    if (value != null) {
      object.put(key, value);
    }
  }

  public static void putUnlessEmpty(JsonObject object, String key, String value) {
    if (!value.isEmpty()) {
      object.put(key, value);
    }
  }

  public static void putUnlessEmpty(JsonObject object, String key, List<?> value) {
    if (!value.isEmpty()) {
      object.put(key, value);
    }
  }

  public static void putUnlessEmpty(JsonObject object, String key, JsonObject value) {
    if (!value.isEmpty()) {
      object.put(key, value);
    }
  }
}
