package kontiki.orchestrator.apiserver.cache;

import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;

/** Extracts the fields of a kind that field selectors can match. */
@FunctionalInterface
public interface SelectorFieldExtractor {
  /**
   * The result always contains metadata.name, and metadata.namespace if the object has one. No
   * selectable field is inside an array, so the object's arrays may have been emptied.
   */
  Map<String, String> fieldsOf(JsonObject object);

  /**
   * Returns a stored object's JSON as served to clients, with the keys in the same order. The bytes
   * are unchanged for kinds whose schema is fixed.
   */
  default byte[] toServedForm(byte[] stored) {
    return stored;
  }
}
