package kontiki.orchestrator.cli.simulate;

import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/** Builds the status that a kubelet would report for a pod whose containers have all started. */
final class SimulatedPodStatus {
  private static final String RUNNING =
      """
      {"metadata": {"uid": "%1$s"},
       "status": {
         "phase": "Running", "startTime": "%2$s",
         "podIP": "%3$s", "podIPs": [{"ip": "%3$s"}],
         "conditions": [
           {"type": "PodReadyToStartContainers", "status": "True", "lastTransitionTime": "%2$s"},
           {"type": "Initialized", "status": "True", "lastTransitionTime": "%2$s"},
           {"type": "Ready", "status": "True", "lastTransitionTime": "%2$s"},
           {"type": "ContainersReady", "status": "True", "lastTransitionTime": "%2$s"},
           {"type": "PodScheduled", "status": "True", "lastTransitionTime": "%2$s"}]}}
      """;

  private SimulatedPodStatus() {}

  /** Returns a merge patch for the status subresource. */
  static JsonObject running(JsonObject pod, String now, String address) {
    String uid = pod.ensureObject("metadata").string("uid", "");
    JsonObject patch = Json.parseObject(RUNNING.formatted(uid, now, address));
    JsonObject status = patch.ensureObject("status");
    JsonObject spec = pod.ensureObject("spec");
    for (JsonObject container : spec.objects("initContainers")) {
      boolean isSidecar = container.string("restartPolicy", "").equals("Always");
      status.ensureList("initContainerStatuses").append(container(container, uid, now, isSidecar));
    }
    for (JsonObject container : spec.objects("containers")) {
      status.ensureList("containerStatuses").append(container(container, uid, now, true));
    }
    return patch;
  }

  private static JsonObject container(JsonObject spec, String uid, String now, boolean running) {
    String name = spec.string("name", "");
    JsonObject state = JsonObject.of("startedAt", now);
    if (!running) {
      state.put("finishedAt", now).put("exitCode", 0L).put("reason", "Completed");
    }
    return new JsonObject()
        .put("name", name)
        .put("image", spec.string("image", ""))
        .put("imageID", "")
        .put("containerID", "simulated://" + uid + "-" + name)
        .put("ready", true)
        .put("started", running)
        .put("restartCount", 0L)
        .put("state", JsonObject.of(running ? "running" : "terminated", state));
  }
}
