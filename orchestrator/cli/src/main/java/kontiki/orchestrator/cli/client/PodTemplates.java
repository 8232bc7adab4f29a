package kontiki.orchestrator.cli.client;

import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/** Finds the pod template of a workload. Pure. */
public final class PodTemplates {
  private PodTemplates() {}

  /** Returns the object itself for a pod, and an empty object if there is no template. */
  public static JsonObject of(JsonObject object) {
    return Stream.of(
            object,
            object.objectAt("spec", "template"),
            object.objectAt("spec", "jobTemplate", "spec", "template"))
        .filter(one -> one != null && one.listAt("spec", "containers") != null)
        .findFirst()
        .orElseGet(JsonObject::new);
  }
}
