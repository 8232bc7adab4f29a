package kontiki.orchestrator.apiserver.registry;

import kontiki.orchestrator.api.custom.CustomVersion.ScalePaths;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Converts between a workload and its {@code autoscaling/v1 Scale}. Pure. */
public final class ScaleConversion {
  private ScaleConversion() {}

  /**
   * @param paths the scale paths of a custom resource; null for a built-in workload
   */
  public static JsonObject of(JsonObject workload, @Nullable ScalePaths paths) {
    JsonObject from = ObjectMetadataAccessor.of(workload);
    JsonObject metadata = new JsonObject();
    for (String key : new String[] {"name", "namespace", "uid", "resourceVersion"}) {
      if (from.has(key)) {
        metadata.put(key, from.get(key));
      }
    }
    metadata.put("creationTimestamp", from.get("creationTimestamp"));
    Object desired = paths == null ? workload.at("spec", "replicas") : paths.spec().first(workload);
    Object running =
        paths == null ? workload.at("status", "replicas") : paths.status().first(workload);
    JsonObject status = JsonObject.of("replicas", running instanceof Long count ? count : 0L);
    JsonObject selector = workload.objectAt("spec", "selector");
    if (paths != null) {
      String text = paths.selector() == null ? null : paths.selector().text(workload);
      status.putUnlessNull("selector", text);
    } else if (selector != null) {
      boolean mapSelector = workload.string("kind", "").equals("ReplicationController");
      status.put(
          "selector",
          (mapSelector ? LabelSelector.ofMap(selector) : LabelSelector.of(selector)).toString());
    }
    return new JsonObject()
        .put("kind", "Scale")
        .put("apiVersion", "autoscaling/v1")
        .put("metadata", metadata)
        .put("spec", JsonObject.of("replicas", desired instanceof Long count ? count : 0L))
        .put("status", status);
  }

  /** Sets a workload's replicas from a Scale, and copies the Scale's preconditions. */
  public static JsonObject apply(
      JsonObject workload, JsonObject scale, @Nullable ScalePaths paths) {
    Long given = scale.integerAt("spec", "replicas");
    long replicas = given == null ? 0 : given;
    if (paths == null) {
      workload.ensureObject("spec").put("replicas", replicas);
    } else {
      paths.spec().put(workload, replicas);
    }
    JsonObject metadata = ObjectMetadataAccessor.of(workload);
    for (String key : new String[] {"resourceVersion", "uid"}) {
      String desired = scale.stringAt("metadata", key);
      if (desired != null && !desired.isEmpty()) {
        metadata.put(key, desired);
      }
    }
    return workload;
  }
}
