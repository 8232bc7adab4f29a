package kontiki.chaos.kubernetes;

import java.time.Duration;
import kontiki.base.time.Poller;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.kubernetes.checker.RecoveryChecker;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Records when a write, the scheduling of a pod and a rollout succeed again after a fault. It acts
 * as an application's owner, and repairs nothing. The rollout is that of a DaemonSet, so every node
 * must take part. Not thread-safe.
 */
final class RecoveryProbe {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final String NAMESPACE = "/api/v1/namespaces/recovery";
  private static final String DAEMON_SET = "/apis/apps/v1/namespaces/recovery/daemonsets/rollout";

  private static final String POD_SPEC =
      """
      {"terminationGracePeriodSeconds": 1,
       "containers": [{"name": "main", "image": "kontiki/kubia", "imagePullPolicy": "IfNotPresent"}]}
      """;

  /** One attempt at a step. It returns what is still missing, or an empty text. */
  private interface Attempt {
    String run();
  }

  private final RecordingApiClient session;
  private final int nodes;
  private int round;

  RecoveryProbe(RecordingApiClient session, int nodes) {
    this.session = session;
    this.nodes = nodes;
  }

  /** Returns whether all steps succeeded before the checker's time limit. */
  boolean awaitRecovery() throws InterruptedException {
    round++;
    var poller = new Poller(RecoveryChecker.LIMIT, POLL_INTERVAL);
    return await(RecoveryChecker.WRITES, this::write, poller)
        && await(RecoveryChecker.SCHEDULING, this::schedule, poller)
        && await(RecoveryChecker.ROLLOUT, this::rollOut, poller);
  }

  private boolean await(String step, Attempt attempt, Poller poller) throws InterruptedException {
    var outcome =
        session.record(
            new ApiStep.Recover(step),
            () -> {
              String missing = run(attempt);
              while (!missing.isEmpty() && poller.pause()) {
                missing = run(attempt);
              }
              return missing.isEmpty()
                  ? OperationOutcome.observed("recovered")
                  : new OperationOutcome.Failed(missing);
            });
    return outcome instanceof OperationOutcome.Acknowledged;
  }

  private static String run(Attempt attempt) {
    try {
      return attempt.run();
    } catch (ApiException failure) {
      return "the request failed: " + failure.getMessage();
    }
  }

  private String write() {
    var _ = apply(NAMESPACE, "v1", "Namespace", new JsonObject());
    var _ = apply(NAMESPACE + "/configmaps/round-" + round, "v1", "ConfigMap", new JsonObject());
    return "";
  }

  private String schedule() {
    String path = NAMESPACE + "/pods/round-" + round;
    JsonObject pod = apply(path, "v1", "Pod", JsonObject.of("spec", Json.parseObject(POD_SPEC)));
    if (pod.stringAt("spec", "nodeName") == null) {
      return "the pod has no node: " + pod.object("status");
    }
    var _ = send("DELETE", path, "application/json", new JsonObject());
    return "";
  }

  private String rollOut() {
    var spec =
        Json.parseObject(
            """
            {"selector": {"matchLabels": {"app": "rollout"}},
             "updateStrategy": {"rollingUpdate": {"maxUnavailable": "100%%"}},
             "template": {"metadata": {"labels": {"app": "rollout", "round": "%d"}}, "spec": %s}}
            """
                .formatted(round, POD_SPEC));
    JsonObject daemonSet = apply(DAEMON_SET, "apps/v1", "DaemonSet", JsonObject.of("spec", spec));
    JsonObject status = daemonSet.ensureObject("status");
    boolean isComplete =
        status.integer("observedGeneration", 0)
                == daemonSet.ensureObject("metadata").integer("generation", -1)
            && status.integer("updatedNumberScheduled", 0) == nodes
            && status.integer("numberAvailable", 0) == nodes;
    return isComplete ? "" : "the DaemonSet's status is " + status;
  }

  /** Applies the object on the server, which is safe to repeat, and returns its current state. */
  private JsonObject apply(String path, String version, String kind, JsonObject object) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    object
        .put("apiVersion", version)
        .put("kind", kind)
        .put("metadata", JsonObject.of("name", name));
    return send("PATCH", path + "?fieldManager=chaos", "application/apply-patch+yaml", object);
  }

  private JsonObject send(String method, String path, String contentType, JsonObject body) {
    var request = ApiRequest.of(method, path, contentType, Json.write(body));
    return Json.parseObject(session.client().send(request.withTimeout(RecordingApiClient.TIMEOUT)));
  }
}
