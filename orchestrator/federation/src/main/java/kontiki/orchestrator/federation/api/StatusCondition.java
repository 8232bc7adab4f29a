package kontiki.orchestrator.federation.api;

import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;

/** A standard status condition, without its time and generation. Long messages are truncated. */
public record StatusCondition(String type, String status, String reason, String message) {
  private static final int MAX_MESSAGE_LENGTH = 400;

  public StatusCondition {
    if (message.codePointCount(0, message.length()) > MAX_MESSAGE_LENGTH) {
      message = message.substring(0, message.offsetByCodePoints(0, MAX_MESSAGE_LENGTH));
    }
  }

  public static StatusCondition of(String type, boolean status, String reason, String message) {
    return new StatusCondition(type, status ? "True" : "False", reason, message);
  }

  /** Returns the condition of a type in a status, or an empty object. */
  public static JsonObject find(JsonObject status, String type) {
    return status.objects("conditions").stream()
        .filter(condition -> type.equals(condition.string("type")))
        .findFirst()
        .orElseGet(JsonObject::new);
  }

  /** Returns a status for an object that has only these conditions. */
  public static JsonObject toStatus(
      List<StatusCondition> conditions, JsonObject object, Instant now) {
    JsonArray list = new JsonArray();
    for (StatusCondition condition : conditions) {
      list.add(
          condition.toJson(object.objectOrEmpty("status"), ObjectFields.generation(object), now));
    }
    return JsonObject.of("conditions", list);
  }

  /** Keeps the previous transition time if the condition's status is unchanged. */
  public JsonObject toJson(JsonObject previousStatus, long generation, Instant now) {
    JsonObject previous = find(previousStatus, type);
    String time = Timestamps.seconds(now);
    return JsonObject.of("type", type, "status", status, "reason", reason, "message", message)
        .put("observedGeneration", generation)
        .put(
            "lastTransitionTime",
            status.equals(previous.string("status"))
                ? previous.string("lastTransitionTime", time)
                : time);
  }
}
