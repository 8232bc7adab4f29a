package kontiki.chaos.kubernetes;

import java.util.Map;
import java.util.TreeMap;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.OperationOutcome;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/**
 * The pods that no client deletes or modifies. Whatever happens to components, hosts and disks,
 * each must still exist at the end with the same UID and no container restarts.
 */
final class UndisturbedPods {
  private final RecordingApiClient session;
  private final Map<String, String> uids = new TreeMap<>();

  /** Records the pods that exist now. */
  UndisturbedPods(RecordingApiClient session) {
    this.session = session;
    pods().forEach((name, pod) -> uids.put(name, uid(pod)));
  }

  private Map<String, JsonObject> pods() {
    var pods = new TreeMap<String, JsonObject>();
    String path = "/api/v1/namespaces/" + session.namespace() + "/pods";
    for (var pod : Json.parseObject(session.client().get(path)).objects("items")) {
      String name = String.valueOf(pod.stringAt("metadata", "name"));
      if (name.startsWith(ChaosPodWorkloads.STEADY)
          || name.startsWith(ChaosPodWorkloads.clientPod(""))) {
        pods.put(name, pod);
      }
    }
    return pods;
  }

  private static String uid(JsonObject pod) {
    return String.valueOf(pod.stringAt("metadata", "uid"));
  }

  /** Checks the final state of each pod and records the result. */
  void verify() throws InterruptedException {
    for (String name : uids.keySet()) {
      session.record(new ApiStep.Settle("untouched/" + name, 0), () -> restartCount(name));
    }
  }

  private OperationOutcome restartCount(String name) {
    JsonObject pod;
    try {
      pod = pods().get(name);
    } catch (ApiException unavailable) {
      return new OperationOutcome.Failed("not known: " + unavailable.getMessage());
    }
    if (pod == null || !uid(pod).equals(uids.get(name))) {
      return new OperationOutcome.Failed("the pod is gone");
    }
    long restarts =
        pod.ensureObject("status").objects("containerStatuses").stream()
            .mapToLong(each -> each.integer("restartCount", 0))
            .sum();
    return OperationOutcome.observed(Long.toString(restarts));
  }
}
