package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** The strategy for Pods, which are deleted gracefully by the kubelet and are mostly immutable. */
final class PodStrategy implements ResourceStrategy {
  @Override
  public void prepareForCreate(JsonObject pod, Instant now) {
    JsonObject spec = pod.ensureObject("spec");
    JsonObject status = JsonObject.of("phase", "Pending", "qosClass", QualityOfService.of(spec));
    if (!spec.objects("schedulingGates").isEmpty()) {
      JsonObject gated =
          new JsonObject()
              .put("type", "PodScheduled")
              .put("status", "False")
              .put("reason", "SchedulingGated")
              .put("message", "Scheduling is blocked due to non-empty scheduling gates");
      status.put("conditions", JsonArray.of(gated));
    }
    pod.put("status", status);
  }

  @Override
  public boolean hasGeneration() {
    return true;
  }

  @Override
  public void prepareForStatusUpdate(JsonObject pod, JsonObject old, Instant now) {
    JsonObject status = pod.ensureObject("status");
    String before = old.stringAt("status", "qosClass");
    if (status.string("qosClass", "").isEmpty() && before != null) {
      status.put("qosClass", before);
    }
  }

  /** A pod that is unscheduled or has terminated needs no grace period. */
  @Override
  public long gracePeriodSeconds(JsonObject pod, @Nullable Long requested) {
    JsonObject spec = pod.ensureObject("spec");
    String phase = pod.stringAt("status", "phase");
    boolean unscheduled = spec.string("nodeName", "").isEmpty();
    if (unscheduled || "Failed".equals(phase) || "Succeeded".equals(phase)) {
      return 0;
    }
    long grace =
        requested != null
            ? requested
            : Math.max(0, spec.integer("terminationGracePeriodSeconds", 30));
    return grace < 0 ? 1 : grace;
  }

  @Override
  public boolean returnsDeletedObject() {
    return true;
  }
}
