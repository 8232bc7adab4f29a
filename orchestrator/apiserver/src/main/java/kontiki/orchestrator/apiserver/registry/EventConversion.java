package kontiki.orchestrator.apiserver.registry;

import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;

/** Converts Events between the field names of core/v1 and events.k8s.io/v1. Pure. */
final class EventConversion {
  /** Maps core/v1 field names to events.k8s.io/v1 names. Identical names are omitted. */
  private static final Map<String, String> TO_NEW =
      Map.of(
          "involvedObject", "regarding",
          "message", "note",
          "source", "deprecatedSource",
          "firstTimestamp", "deprecatedFirstTimestamp",
          "lastTimestamp", "deprecatedLastTimestamp",
          "count", "deprecatedCount",
          "reportingComponent", "reportingController");

  private EventConversion() {}

  static JsonObject convert(JsonObject event, String toGroup) {
    boolean toCore = toGroup.isEmpty();
    JsonObject converted = new JsonObject(event.size());
    event.forEach((key, value) -> {
      if (key.equals("apiVersion")) {
        converted.put(key, toCore ? "v1" : "events.k8s.io/v1");
      } else {
        converted.put(
            toCore ? toCore(key) : TO_NEW.getOrDefault(key, key), JsonObject.deepCopyOf(value));
      }
    });
    return converted;
  }

  private static String toCore(String key) {
    for (Map.Entry<String, String> pair : TO_NEW.entrySet()) {
      if (pair.getValue().equals(key)) {
        return pair.getKey();
      }
    }
    return key;
  }
}
