package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;
import kontiki.base.time.Poller;
import kontiki.chaos.fault.InvariantViolationException;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/**
 * A pod that fills its node's disk. The kubelet must evict this pod and no other, and the disk
 * pressure must clear. The pod does not run as root, so the 5% of the file system reserved for root
 * keeps the container runtime and the kubelet working. Not thread-safe.
 */
final class DiskFillPod {
  private static final Duration EVICTION_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  private static final String FILL_SCRIPT =
      """
      n=0
      for size in 67108864 1048576 4096; do
        while fallocate -l $size /scratch/$n; do n=$((n + 1)); done
      done
      sleep 3600
      """;

  private static final String POD =
      """
      {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "%s"},
       "spec": {
         "nodeName": "%s", "terminationGracePeriodSeconds": 1,
         "securityContext": {"runAsUser": 1000},
         "containers": [{
           "name": "eater", "image": "kontiki/kubia", "imagePullPolicy": "IfNotPresent",
           "volumeMounts": [{"name": "scratch", "mountPath": "/scratch"}]}],
         "volumes": [{"name": "scratch", "emptyDir": {}}]}}
      """;

  private final RecordingApiClient session;
  private final ChaosPodWorkloads workloads;
  private int created;

  DiskFillPod(RecordingApiClient session, ChaosPodWorkloads workloads) {
    this.session = session;
    this.workloads = workloads;
  }

  /**
   * Fills the node's disk and waits for the eviction and for the disk pressure to clear.
   *
   * @throws InvariantViolationException on timeout
   */
  void fill(String node) throws IOException, InterruptedException {
    String name = "glutton-" + ++created;
    String pods = "/api/v1/namespaces/" + session.namespace() + "/pods";
    var pod = Json.parseObject(POD.formatted(name, node));
    pod.ensureObject("spec")
        .objects("containers")
        .getFirst()
        .put("command", JsonArray.of("sh", "-c", FILL_SCRIPT));
    workloads.create(pods, pod);
    await(
        pods + "/" + name,
        EVICTION_TIMEOUT,
        node + " did not evict the pod that filled its disk",
        current -> "Evicted".equals(current.stringAt("status", "reason")));
    await(
        "/api/v1/nodes/" + node,
        RECOVERY_TIMEOUT,
        node + " still has disk pressure after evicting the pod that filled its disk",
        current ->
            current.ensureObject("status").objects("conditions").stream()
                .anyMatch(each ->
                    each.string("type", "").equals("DiskPressure")
                        && each.string("status", "").equals("False")));
    workloads.delete("pods/" + name);
  }

  private void await(
      String path, Duration timeout, String failureMessage, Predicate<JsonObject> condition)
      throws IOException, InterruptedException {
    var poller = new Poller(timeout, POLL_INTERVAL);
    String last = "";
    do {
      try {
        var object = Json.parseObject(session.client().get(path));
        if (condition.test(object)) {
          return;
        }
        last = String.valueOf(object.object("status"));
      } catch (ApiException unavailable) {
        last = String.valueOf(unavailable.getMessage());
      }
    } while (poller.pause());
    throw new InvariantViolationException(
        failureMessage + " (waited " + timeout.toSeconds() + " s): " + last);
  }
}
