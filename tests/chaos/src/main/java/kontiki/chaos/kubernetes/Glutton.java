package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.fault.MisconductException;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/**
 * A pod that fills its node's disk. The kubelet must evict this pod and no other, and the disk
 * pressure must clear. The pod does not run as root, so the 5% of the file system reserved for root
 * keeps the container runtime and the kubelet working. Not thread-safe.
 */
final class Glutton {
  private static final Duration ENDED_WITHIN = Duration.ofMinutes(3);
  private static final Duration ROOM_WITHIN = Duration.ofMinutes(2);
  private static final int LOOK_MILLIS = 300;

  private static final String EATER =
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

  private final ApiSession session;
  private final Workloads workloads;
  private int made;

  Glutton(ApiSession session, Workloads workloads) {
    this.session = session;
    this.workloads = workloads;
  }

  /**
   * Fills the node's disk and waits for the eviction and for the disk pressure to clear.
   *
   * @throws MisconductException on timeout
   */
  void fill(String node) throws IOException, InterruptedException {
    String name = "glutton-" + ++made;
    String pods = "/api/v1/namespaces/" + session.namespace() + "/pods";
    var pod = Json.parseObject(POD.formatted(name, node));
    pod.ensureObject("spec")
        .objects("containers")
        .getFirst()
        .put("command", JsonArray.of("sh", "-c", EATER));
    workloads.create(pods, pod);
    await(
        pods + "/" + name,
        ENDED_WITHIN,
        node + " did not evict the pod that filled its disk",
        one -> "Evicted".equals(one.stringAt("status", "reason")));
    await(
        "/api/v1/nodes/" + node,
        ROOM_WITHIN,
        node + " still has disk pressure after evicting the pod that filled its disk",
        one ->
            one.ensureObject("status").objects("conditions").stream()
                .anyMatch(each ->
                    each.string("type", "").equals("DiskPressure")
                        && each.string("status", "").equals("False")));
    workloads.delete("pods/" + name);
  }

  private interface Condition {
    boolean holds(JsonObject object);
  }

  private void await(String path, Duration time, String otherwise, Condition condition)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + time.toNanos();
    String last = "";
    while (System.nanoTime() < deadline) {
      try {
        var object = Json.parseObject(session.client().get(path));
        if (condition.holds(object)) {
          return;
        }
        last = String.valueOf(object.object("status"));
      } catch (ApiException away) {
        last = String.valueOf(away.getMessage());
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
    throw new MisconductException(otherwise + " (waited " + time.toSeconds() + " s): " + last);
  }
}
