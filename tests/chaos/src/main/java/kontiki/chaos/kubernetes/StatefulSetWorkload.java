package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.OperationOutcome;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * A StatefulSet whose pods each append consecutive numbers to a log file on their own volume,
 * continuing where the previous pod of that name stopped. Lines that have been read must never be
 * lost, and no number may appear twice, as it would if two pods wrote to one volume.
 */
final class StatefulSetWorkload {
  private static final String NAME = "diary";
  private static final int PODS = 2;
  private static final int READ_MILLIS = 500;
  private static final int MIN_DELAY_MILLIS = 3_000;
  private static final int MAX_DELAY_MILLIS = 12_000;

  /**
   * Lines are sixteen bytes and never span two blocks, so a full disk accepts a line entirely or
   * not at all. Failed writes are retried.
   */
  private static final String WRITER_SCRIPT =
      """
      cd /diary
      httpd -p 8080 -h .
      mark=$(head -c 7 /proc/sys/kernel/random/uuid)
      page=$(tail -n 1 pages | head -c 7)
      page=${page:-%d}
      while true; do
        page=$((page + 1))
        echo $page $mark >>pages || page=$((page - 1))
        usleep 200000
      done
      """
          .formatted(VolumeLogVerifier.SEQUENCE_BASE);

  private static final String STATEFUL_SET =
      """
      {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "diary"},
       "spec": {
         "serviceName": "diary", "replicas": 2, "podManagementPolicy": "Parallel",
         "selector": {"matchLabels": {"app": "diary"}},
         "template": {
           "metadata": {"labels": {"app": "diary"}},
           "spec": {
             "terminationGracePeriodSeconds": 2,
             "securityContext": {"runAsUser": 1000, "fsGroup": 1000},
             "containers": [{
               "name": "writer", "image": "kontiki/kubia", "imagePullPolicy": "IfNotPresent",
               "volumeMounts": [{"name": "diary", "mountPath": "/diary"}]}]}},
         "volumeClaimTemplates": [{
           "metadata": {"name": "diary"},
           "spec": {"accessModes": ["ReadWriteOnce"],
                    "resources": {"requests": {"storage": "16Mi"}}}}]}}
      """;

  private final RecordingApiClient session;
  private final ChaosPodWorkloads workloads;
  private final List<VolumeLogVerifier> verifiers =
      Stream.generate(VolumeLogVerifier::new).limit(PODS).toList();

  StatefulSetWorkload(RecordingApiClient session, ChaosPodWorkloads workloads) {
    this.session = session;
    this.workloads = workloads;
  }

  /** Creates the StatefulSet and waits until its pods are ready. */
  void start() throws IOException, InterruptedException {
    var set = Json.parseObject(STATEFUL_SET.getBytes(StandardCharsets.UTF_8));
    set.ensureObject("spec")
        .ensureObject("template")
        .ensureObject("spec")
        .objects("containers")
        .getFirst()
        .put("command", JsonArray.of("sh", "-c", WRITER_SCRIPT));
    workloads.create("/apis/apps/v1/namespaces/" + session.namespace() + "/statefulsets", set);
    workloads.settle("statefulsets/" + NAME, PODS);
  }

  /** Reads and verifies every pod's log. Unreachable pods are retried in the next iteration. */
  int read() {
    for (int pod = 0; pod < PODS; pod++) {
      try {
        verifiers.get(pod).verify(fetchLog(pod));
      } catch (IOException unreachable) {
        // The pod, or a component on the path to it, is affected by a fault.
      }
    }
    return READ_MILLIS;
  }

  /** Deletes a pod, sometimes by force. Its replacement continues the log. */
  int disturb(RandomGenerator random) {
    String pod = "pods/" + NAME + "-" + random.nextInt(PODS);
    if (random.nextBoolean()) {
      workloads.forceDelete(pod);
    } else {
      workloads.delete(pod);
    }
    return random.nextInt(MIN_DELAY_MILLIS, MAX_DELAY_MILLIS);
  }

  /** Waits until each log is intact and growing, and records the result. */
  void settle() throws InterruptedException {
    workloads.settle("statefulsets/" + NAME, PODS);
    for (int pod = 0; pod < PODS; pod++) {
      int number = pod;
      int wanted = verifiers.get(pod).length() + 1;
      session.record(
          new ApiStep.Settle("diaries/" + NAME + "-" + pod, wanted),
          () -> awaitProgress(number, wanted));
    }
  }

  private OperationOutcome awaitProgress(int pod, int wanted) throws InterruptedException {
    var poller = new Poller(ChaosPodWorkloads.CONVERGENCE_TIMEOUT, Duration.ofMillis(READ_MILLIS));
    VolumeLogVerifier verifier = verifiers.get(pod);
    String last = "";
    do {
      try {
        verifier.verify(fetchLog(pod));
        if (verifier.violation().isPresent()) {
          return new OperationOutcome.Failed(verifier.violation().orElseThrow());
        }
        if (verifier.length() >= wanted) {
          return OperationOutcome.observed(Integer.toString(wanted));
        }
        last = "no page beyond " + verifier.length();
      } catch (IOException e) {
        last = String.valueOf(e.getMessage());
      }
    } while (poller.pause());
    return new OperationOutcome.Failed("its file has " + last);
  }

  private String fetchLog(int pod) throws IOException {
    String path =
        "/api/v1/namespaces/%s/pods/%s-%d:8080/proxy/pages"
            .formatted(session.namespace(), NAME, pod);
    var request = ApiRequest.get(path).withTimeout(RecordingApiClient.TIMEOUT);
    try (var response = session.client().raw(request)) {
      String body = new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
      if (response.status() != 200) {
        throw new IOException("no answer but " + response.status());
      }
      return body;
    } catch (ApiException unreachable) {
      throw new IOException(unreachable);
    }
  }
}
