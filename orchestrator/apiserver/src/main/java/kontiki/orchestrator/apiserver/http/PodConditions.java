package kontiki.orchestrator.apiserver.http;

import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Reads and sets pod conditions. Pure. */
final class PodConditions {
  private PodConditions() {}

  static boolean isTrue(JsonObject pod, String type) {
    return pod.objectOrEmpty("status").objects("conditions").stream()
        .filter(condition -> condition.string("type", "").equals(type))
        .anyMatch(condition -> condition.string("status", "").equals("True"));
  }

  static void set(
      JsonObject pod,
      String type,
      String value,
      @Nullable String reason,
      @Nullable String message,
      String now) {
    JsonObject status = pod.ensureObject("status");
    JsonObject condition =
        status.objects("conditions").stream()
            .filter(each -> each.string("type", "").equals(type))
            .findFirst()
            .orElse(null);
    if (condition == null) {
      condition = JsonObject.of("type", type, "status", "", "lastProbeTime", null);
      status.ensureList("conditions").append(condition);
    }
    if (!condition.string("status", "").equals(value)) {
      condition.put("status", value);
      condition.put("lastTransitionTime", now);
    }
    condition.remove("observedGeneration");
    condition.putOrRemove("reason", reason);
    condition.putOrRemove("message", message);
  }
}
