package kontiki.orchestrator.api.defaults;

import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Sets default values for unset fields. */
final class FieldDefaulter {
  private FieldDefaulter() {}

  /** Sets a field that is absent or null. */
  static void setIfNull(JsonObject object, String key, Object value) {
    if (object.get(key) == null) {
      object.put(key, value);
    }
  }

  /** Sets a field that is absent or an empty string. */
  static void setIfEmpty(JsonObject object, String key, String value) {
    Object present = object.get(key);
    if (present == null || present.equals("")) {
      object.put(key, value);
    }
  }

  /** Sets a numeric field that is absent or zero. */
  static void setIfZero(JsonObject object, String key, long value) {
    Object present = object.get(key);
    if (present == null || present.equals(0L)) {
      object.put(key, value);
    }
  }

  /** Sets a map that is absent or empty to a copy of the given map, unless that is empty too. */
  static void copyIfEmpty(JsonObject object, String key, @Nullable JsonObject value) {
    JsonObject present = object.object(key);
    if ((present == null || present.isEmpty()) && value != null && !value.isEmpty()) {
      object.put(key, value.deepCopy());
    }
  }

  /** Sets an empty list to null, which is how Kubernetes returns a list that it never omits. */
  static void clearIfEmpty(@Nullable JsonObject object, String key) {
    if (object != null && object.get(key) instanceof JsonArray list && list.isEmpty()) {
      object.put(key, null);
    }
  }
}
