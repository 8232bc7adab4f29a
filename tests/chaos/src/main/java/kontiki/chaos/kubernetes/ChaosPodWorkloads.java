package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import kontiki.base.time.Poller;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.OperationOutcome;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import org.jspecify.annotations.Nullable;

/**
 * The pods that run in the cluster during the faults: an undisturbed Deployment behind a Service, a
 * Deployment that is scaled up and down, pods with fixed names that are deleted and recreated as in
 * a StatefulSet, and one pod per node whose network namespace the probers use.
 */
record ChaosPodWorkloads(RecordingApiClient session) {
  private static final String JSON = "application/json";
  static final String STEADY = "steady";
  private static final String CHANGING = "changing";
  private static final String NAMED = "named";
  private static final int STEADY_PODS = 2;
  private static final int NAMED_PODS = 2;
  private static final int MAX_CHANGING_PODS = 3;
  private static final int FINAL_CHANGING_PODS = 2;

  static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(4);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  private static final int RECREATE_INTERVAL_MILLIS = 200;
  private static final int MIN_DELAY_MILLIS = 500;
  private static final int MAX_DELAY_MILLIS = 4_000;

  static String clientPod(String node) {
    return "client-" + node;
  }

  /** Creates all objects, waits until every pod is ready and returns the Service's cluster IP. */
  String start(List<String> nodes) throws IOException, InterruptedException {
    send(
        "POST",
        "/api/v1/namespaces",
        object("v1", "Namespace", session.namespace(), new JsonObject()));
    String apps = "/apis/apps/v1/namespaces/" + session.namespace();
    var steady = deploymentSpec(STEADY, STEADY_PODS);
    send("POST", apps + "/deployments", object("apps/v1", "Deployment", STEADY, steady));
    var changing = deploymentSpec(CHANGING, FINAL_CHANGING_PODS);
    send("POST", apps + "/deployments", object("apps/v1", "Deployment", CHANGING, changing));
    for (int i = 0; i < NAMED_PODS; i++) {
      send("POST", core("pods"), namedPod(i));
    }
    createClientPods(nodes);
    var port = JsonObject.of("port", 80, "targetPort", 8080);
    var service =
        JsonObject.of("selector", JsonObject.of("app", STEADY), "ports", JsonArray.of(port));
    send("POST", core("services"), object("v1", "Service", STEADY, service));
    var created = send("GET", core("services/" + STEADY), null);
    settle();
    for (String node : nodes) {
      awaitReady(clientPod(node));
    }
    return String.valueOf(created.stringAt("spec", "clusterIP"));
  }

  private void createClientPods(List<String> nodes) throws IOException, InterruptedException {
    for (String node : nodes) {
      var pod = container().put("nodeName", node);
      send("POST", core("pods"), object("v1", "Pod", clientPod(node), pod));
    }
  }

  /** Deletes the evicted pods, which Kubernetes keeps, and recreates those that have no owner. */
  void replaceEvictedPods(List<String> nodes) throws IOException, InterruptedException {
    send(
        "DELETE",
        core("pods?fieldSelector=status.phase%3DFailed"),
        JsonObject.of("gracePeriodSeconds", 0));
    createClientPods(nodes);
    for (String node : nodes) {
      awaitReady(clientPod(node));
    }
  }

  private String core(String resource) {
    return "/api/v1/namespaces/" + session.namespace() + "/" + resource;
  }

  private static JsonObject object(String version, String kind, String name, JsonObject spec) {
    return JsonObject.of(
        "apiVersion", version, "kind", kind, "metadata", JsonObject.of("name", name), "spec", spec);
  }

  private static JsonObject deploymentSpec(String name, int count) {
    var labels = JsonObject.of("app", name);
    return JsonObject.of(
        "replicas",
        count,
        "selector",
        JsonObject.of("matchLabels", labels),
        "template",
        JsonObject.of("metadata", JsonObject.of("labels", labels.deepCopy()), "spec", container()));
  }

  private static JsonObject container() {
    return JsonObject.of(
        "terminationGracePeriodSeconds",
        1,
        "containers",
        JsonArray.of(
            JsonObject.of(
                "name", "kubia", "image", "kontiki/kubia", "imagePullPolicy", "IfNotPresent")));
  }

  private static JsonObject namedPod(int number) {
    var pod = object("v1", "Pod", NAMED + "-" + number, container());
    pod.ensureObject("metadata").put("labels", JsonObject.of("app", NAMED));
    return pod;
  }

  /** Recreates the fixed-name pods as soon as the API server has released their names. */
  int recreateNamedPods() {
    for (int i = 0; i < NAMED_PODS; i++) {
      attempt(ApiRequest.of("POST", core("pods"), JSON, Json.write(namedPod(i))));
    }
    return RECREATE_INTERVAL_MILLIS;
  }

  /** Deletes an object, ignoring failures. */
  void delete(String resource) {
    delete(resource, new JsonObject());
  }

  /** Deletes a pod with no grace period: it leaves the API while its node is still stopping it. */
  void forceDelete(String pod) {
    delete(pod, JsonObject.of("gracePeriodSeconds", 0));
  }

  private void delete(String resource, JsonObject options) {
    attempt(ApiRequest.of("DELETE", core(resource), JSON, Json.write(options)));
  }

  void create(String path, JsonObject object) throws IOException, InterruptedException {
    send("POST", path, object);
  }

  /** Deletes a pod or scales the Deployment, ignoring failures. */
  int disturb(RandomGenerator random) {
    int roll = random.nextInt(10);
    if (roll < 6) {
      delete("pods/" + NAMED + "-" + random.nextInt(NAMED_PODS));
    } else {
      attempt(scale(1 + random.nextInt(MAX_CHANGING_PODS)));
    }
    return random.nextInt(MIN_DELAY_MILLIS, MAX_DELAY_MILLIS);
  }

  private ApiRequest scale(int pods) {
    var patch = JsonObject.of("spec", JsonObject.of("replicas", pods));
    return ApiRequest.of(
        "PATCH",
        "/apis/apps/v1/namespaces/" + session.namespace() + "/deployments/" + CHANGING,
        "application/merge-patch+json",
        Json.write(patch));
  }

  private boolean attempt(ApiRequest request) {
    try (var response = session.client().raw(request.withTimeout(RecordingApiClient.TIMEOUT))) {
      return response.status() < 300;
    } catch (ApiException unreachable) {
      return false;
    }
  }

  /** Waits until every workload has its desired pods, and records the result. */
  void settle() throws IOException, InterruptedException {
    var poller = new Poller(CONVERGENCE_TIMEOUT, POLL_INTERVAL);
    while (!attempt(scale(FINAL_CHANGING_PODS))) {
      if (!poller.pause()) {
        throw new IOException(
            "the API server has not accepted an update for " + CONVERGENCE_TIMEOUT);
      }
    }
    settle("deployments/" + STEADY, STEADY_PODS);
    settle("deployments/" + CHANGING, FINAL_CHANGING_PODS);
    settle("pods/" + NAMED, NAMED_PODS);
  }

  void settle(String key, int wanted) throws InterruptedException {
    String name = key.substring(key.indexOf('/') + 1);
    session.record(
        new ApiStep.Settle(key, wanted),
        () -> {
          var poller = new Poller(CONVERGENCE_TIMEOUT, POLL_INTERVAL);
          String pods = "";
          do {
            try {
              var list =
                  Json.parseObject(session.client().get(core("pods?labelSelector=app%3D" + name)));
              var items = list.objects("items");
              if (items.size() == wanted && items.stream().allMatch(ChaosPodWorkloads::isReady)) {
                return OperationOutcome.observed(Integer.toString(wanted));
              }
              pods = describe(items);
              items.stream()
                  .filter(ChaosPodWorkloads::wasRejectedByKubelet)
                  .forEach(pod -> delete("pods/" + pod.stringAt("metadata", "name")));
            } catch (ApiException e) {
              pods = "not known: " + e.getMessage();
            }
          } while (poller.pause());
          return new OperationOutcome.Failed(
              "after " + CONVERGENCE_TIMEOUT.toSeconds() + " s its pods are " + pods);
        });
  }

  private static String describe(List<JsonObject> pods) {
    return pods.stream()
        .map(pod ->
            pod.stringAt("metadata", "name")
                + " "
                + pod.stringAt("status", "phase")
                + (isReady(pod) ? "" : ", not ready"))
        .toList()
        .toString();
  }

  /** Returns whether a node under disk pressure rejected the pod, which remains until deleted. */
  private static boolean wasRejectedByKubelet(JsonObject pod) {
    return "Evicted".equals(pod.stringAt("status", "reason"))
        && pod.at("status", "containerStatuses") == null;
  }

  private static boolean isReady(JsonObject pod) {
    var status = pod.object("status");
    return pod.stringAt("metadata", "deletionTimestamp") == null
        && status != null
        && status.objects("conditions").stream()
            .anyMatch(each ->
                each.string("type", "").equals("Ready")
                    && each.string("status", "").equals("True"));
  }

  private void awaitReady(String pod) throws IOException, InterruptedException {
    var poller = new Poller(CONVERGENCE_TIMEOUT, POLL_INTERVAL);
    while (!isReady(send("GET", core("pods/" + pod), null))) {
      if (!poller.pause()) {
        throw new IOException("pod " + pod + " is not ready after " + CONVERGENCE_TIMEOUT);
      }
    }
  }

  /**
   * Retries until the request succeeds, because a new namespace accepts pods only once it has its
   * service account.
   */
  private JsonObject send(String method, String path, @Nullable JsonObject body)
      throws IOException, InterruptedException {
    var request =
        body == null ? ApiRequest.get(path) : ApiRequest.of(method, path, JSON, Json.write(body));
    var poller = new Poller(CONVERGENCE_TIMEOUT, POLL_INTERVAL);
    while (true) {
      try {
        return Json.parseObject(session.client().send(request));
      } catch (ApiException e) {
        if (e.code() == 409) {
          return new JsonObject();
        }
        if (!poller.pause()) {
          throw new IOException(method + " " + path + ": " + e.getMessage(), e);
        }
      }
    }
  }
}
