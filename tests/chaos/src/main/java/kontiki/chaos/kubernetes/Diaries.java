package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Outcome;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * A StatefulSet whose pods each append consecutive numbers to a log file on their own volume,
 * continuing where the previous pod of that name stopped. Lines that have been read must never be
 * lost, and no number may appear twice, as it would if two pods wrote to one volume.
 */
final class Diaries {
  private static final String NAME = "diary";
  private static final int PODS = 2;
  private static final int READ_MILLIS = 500;
  private static final int MIN_REST_MILLIS = 3_000;
  private static final int MAX_REST_MILLIS = 12_000;

  /**
   * Lines are sixteen bytes and never span two blocks, so a full disk accepts a line entirely or
   * not at all. Failed writes are retried.
   */
  private static final String WRITER =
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
          .formatted(Diary.COVER);

  private static final String SET =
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

  private final ApiSession session;
  private final Workloads workloads;
  private final List<Diary> diaries = Stream.generate(Diary::new).limit(PODS).toList();

  Diaries(ApiSession session, Workloads workloads) {
    this.session = session;
    this.workloads = workloads;
  }

  /** Creates the StatefulSet and waits until its pods are ready. */
  void start() throws IOException, InterruptedException {
    var set = Json.parseObject(SET.getBytes(StandardCharsets.UTF_8));
    set.ensureObject("spec")
        .ensureObject("template")
        .ensureObject("spec")
        .objects("containers")
        .getFirst()
        .put("command", JsonArray.of("sh", "-c", WRITER));
    workloads.create("/apis/apps/v1/namespaces/" + session.namespace() + "/statefulsets", set);
    workloads.settle("statefulsets/" + NAME, PODS);
  }

  /**
   * Reads and verifies the log of every pod. Unreachable pods are retried in the next iteration.
   */
  int read() {
    for (int pod = 0; pod < PODS; pod++) {
      try {
        diaries.get(pod).compare(pages(pod));
      } catch (IOException struck) {
        // The pod, or a component on the path to it, is affected by a fault.
      }
    }
    return READ_MILLIS;
  }

  /** Deletes a pod, sometimes by force. Its replacement continues the log. */
  int disturb(RandomGenerator random) {
    String pod = "pods/" + NAME + "-" + random.nextInt(PODS);
    if (random.nextBoolean()) {
      workloads.deleteByForce(pod);
    } else {
      workloads.delete(pod);
    }
    return random.nextInt(MIN_REST_MILLIS, MAX_REST_MILLIS);
  }

  /** Waits until each log is intact and growing, and records the result. */
  void settle() throws InterruptedException {
    workloads.settle("statefulsets/" + NAME, PODS);
    for (int pod = 0; pod < PODS; pod++) {
      int number = pod;
      int wanted = diaries.get(pod).length() + 1;
      session.record(
          new ApiStep.Settle("diaries/" + NAME + "-" + pod, wanted), () -> whole(number, wanted));
    }
  }

  private Outcome whole(int pod, int wanted) throws InterruptedException {
    long deadline = System.nanoTime() + Workloads.SETTLED_WITHIN.toNanos();
    Diary diary = diaries.get(pod);
    String last = "";
    while (System.nanoTime() < deadline) {
      try {
        diary.compare(pages(pod));
        if (diary.fault().isPresent()) {
          return new Outcome.Failed(diary.fault().orElseThrow());
        }
        if (diary.length() >= wanted) {
          return new Outcome.Read(0, new Observation.Present(Integer.toString(wanted), 0));
        }
        last = "no page beyond " + diary.length();
      } catch (IOException e) {
        last = String.valueOf(e.getMessage());
      }
      TimeUnit.MILLISECONDS.sleep(READ_MILLIS);
    }
    return new Outcome.Failed("its diary has " + last);
  }

  private String pages(int pod) throws IOException {
    String path =
        "/api/v1/namespaces/%s/pods/%s-%d:8080/proxy/pages"
            .formatted(session.namespace(), NAME, pod);
    var request = ApiRequest.get(path).withTimeout(ApiSession.TIMEOUT);
    try (var answer = session.client().raw(request)) {
      String body = new String(answer.body().readAllBytes(), StandardCharsets.UTF_8);
      if (answer.status() != 200) {
        throw new IOException("no answer but " + answer.status());
      }
      return body;
    } catch (ApiException unreachable) {
      throw new IOException(unreachable);
    }
  }
}
