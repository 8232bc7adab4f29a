package kontiki.orchestrator.api.defaults;

import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Sets default values for unset fields. An absent (null) object gets no defaults. */
final class FieldDefaulter {
  private FieldDefaulter() {}

  /** Sets a field that is absent or null. */
  static void setIfNull(@Nullable JsonObject object, String key, Object value) {
    if (object != null && object.get(key) == null) {
      object.put(key, value);
    }
  }

  /** Sets a field that is absent or an empty string. */
  static void setIfEmpty(@Nullable JsonObject object, String key, String value) {
    setIfUnset(object, key, "", value);
  }

  /** Sets a numeric field that is absent or zero. */
  static void setIfZero(@Nullable JsonObject object, String key, long value) {
    setIfUnset(object, key, 0L, value);
  }

  private static void setIfUnset(
      @Nullable JsonObject object, String key, Object unset, Object value) {
    if (object != null) {
      Object present = object.get(key);
      if (present == null || present.equals(unset)) {
        object.put(key, value);
      }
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

  /** Copies the amounts that are not set yet. */
  static void inherit(JsonObject amounts, @Nullable JsonObject from) {
    if (from != null) {
      from.forEach((name, amount) -> {
        if (amount != null) {
          FieldDefaulter.setIfNull(amounts, name, amount);
        }
      });
    }
  }
}
