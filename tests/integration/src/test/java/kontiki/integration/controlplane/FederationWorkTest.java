package kontiki.integration.controlplane;

import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;
import static kontiki.orchestrator.federation.api.ObjectFields.putAnnotation;
import static kontiki.orchestrator.federation.api.ObjectFields.uid;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.federation.agent.WorkReconciler;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationInstaller;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the agent applies, keeps and deletes in a member. Each update uses a new agent. */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class FederationWorkTest {
  private static final AtomicInteger IDS = new AtomicInteger();

  private final String namespace = "federation-" + IDS.incrementAndGet();
  private final ClusterClient member;
  private Work work = new Work(ApiKind.WORK.newObject("hub", namespace));
  private List<String> allowedNamespaces = List.of();
  private long overwriteSequence;

  FederationWorkTest(TestControlPlane controlPlane) throws IOException, InterruptedException {
    member = new ClusterClient(KubeConfig.load(controlPlane.adminKubeconfig()));
    FederationInstaller.installMember(member);
  }

  @AfterEach
  void cleanUp() {
    try (member) {
      member
          .find(ApiKind.NAMESPACE, "", namespace)
          .ifPresent(found -> member.delete(ApiKind.NAMESPACE, found));
    }
  }

  private static JsonObject yaml(String text) {
    return Yaml.parseObject(text.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {});
  }

  private static JsonObject map(String name) {
    return ResourceDiscovery.CONFIG_MAPS.newObject(name).put("data", JsonObject.of("key", "hub"));
  }

  private String mapPath(String name) {
    return ResourceDiscovery.CONFIG_MAPS.path(namespace, name);
  }

  private List<String> maps() {
    return Stream.of("a", "b", "c")
        .filter(name -> member.connection().find(mapPath(name)).isPresent())
        .toList();
  }

  private WorkHealth update(JsonObject... objects) {
    JsonArray manifests = JsonArray.copyOf(List.of(objects));
    if (!manifests.isEmpty()) {
      manifests.add(ApiKind.NAMESPACE.newObject("", namespace));
    }
    ManifestSet set =
        new ManifestSet(
            1,
            JsonObject.of("namespace", namespace, "manifests", manifests)
                .put(ManifestSet.OVERWRITE_SEQUENCE, overwriteSequence));
    work = work.updated(set, set.render(new JsonObject()), "id" + IDS.incrementAndGet());
    return sync(newAgent());
  }

  private WorkReconciler newAgent() {
    return new WorkReconciler(member, namespace, allowedNamespaces, InstantSource.system());
  }

  private WorkHealth sync(WorkReconciler agent) {
    work.json().put("status", agent.sync(work));
    return work.health();
  }

  @Test
  void deletesRemovedObjectsOnlyOnceTheOthersAreHealthy() {
    assertThat(update(map("a"), map("b"))).isEqualTo(WorkHealth.HEALTHY);
    WorkHealth invalid = update(map("b"), map("c").put("mistyped", "x"));
    assertThat(invalid.state()).as("%s", invalid).isEqualTo(WorkHealth.State.FAILED);
    assertThat(invalid.message()).contains("/c: ", "mistyped");
    assertThat(maps()).containsExactly("a", "b");
    JsonObject kept = map("c");
    putAnnotation(kept, FederationNames.KEEP_ANNOTATION, "true");
    update(map("b"), kept);
    assertThat(maps()).containsExactly("b", "c");
    update();
    assertThat(maps()).containsExactly("c");
    assertThat(isTerminating(member.find(ApiKind.NAMESPACE, "", namespace).orElseThrow()))
        .isFalse();
  }

  @Test
  void restoredHubDeletesNothingEvenWithOverwrite() {
    update(map("a"));
    Work backup = work;
    update(map("a"), map("b"));
    work = backup;
    assertThat(sync(newAgent()).state()).isEqualTo(WorkHealth.State.AHEAD_OF_HUB);
    assertThat(update(map("c")).state()).isEqualTo(WorkHealth.State.AHEAD_OF_HUB);
    assertThat(maps()).containsExactly("a", "b");

    overwriteSequence = 1;
    assertThat(update(map("a"))).isEqualTo(WorkHealth.HEALTHY);
    backup = work;
    update(map("a"), map("c"));
    work = backup;
    assertThat(sync(newAgent()).state())
        .as("an overwrite is used once")
        .isEqualTo(WorkHealth.State.AHEAD_OF_HUB);
    assertThat(maps()).containsExactly("a", "b", "c");
  }

  @Test
  void revertsDriftButLeavesLocalObjects() {
    update(map("a"));
    WorkReconciler agent = newAgent();
    sync(agent);
    member.mergePatch(mapPath("a"), yaml("data: {key: local}"));
    sync(agent);
    assertThat(member.connection().get(mapPath("a")).stringOrEmpty("data", "key")).isEqualTo("hub");

    JsonObject local = member.apply(mapPath("b"), map("b"));
    assertThat(update(map("b")).message()).contains("already exists");
    update();
    assertThat(member.connection().get(mapPath("b"))).isEqualTo(local);
  }

  private static JsonObject workload(String kind, String image, String spec) {
    return yaml(
        """
        {apiVersion: %s/v1, kind: %s, metadata: {name: app}, spec: {%s, template: {metadata: {labels: {app: %2$s}},
         spec: {schedulerName: none, restartPolicy: %s, containers: [{name: app, image: '%s'}]}}}}
        """
            .formatted(
                kind.equals("Job") ? "batch" : "apps",
                kind,
                spec,
                kind.equals("Job") ? "Never" : "Always",
                image));
  }

  private static JsonObject job(String image) {
    return workload("Job", image, "backoffLimit: 0");
  }

  private static JsonObject statefulSet(String image) {
    return workload("StatefulSet", image, "selector: {matchLabels: {app: StatefulSet}}");
  }

  private JsonObject live(ApiKind kind) {
    return member.find(kind, namespace, "app").orElseGet(JsonObject::new);
  }

  /** Syncs until the workload has a pod with this image, and returns it. */
  private CtlFetchedObject awaitPod(String kind, String image) throws InterruptedException {
    List<CtlFetchedObject> pods = new ArrayList<>();
    FederationCluster.await(
        "a pod with the image " + image,
        () -> {
          sync(newAgent());
          return pods.addAll(
              CtlFetchedObject.list(
                      member.connection(), ResourceDiscovery.PODS, namespace, "app=" + kind)
                  .stream()
                  .filter(pod ->
                      pod.object("spec")
                          .objects("containers")
                          .getFirst()
                          .string("image", "")
                          .equals(image))
                  .toList());
        });
    return pods.getFirst();
  }

  private void setStatus(CtlFetchedObject pod, String status) {
    member.mergePatch(pod.path() + "/status", yaml("status: " + status));
  }

  @Test
  void replacesAChangedJobOnceItHasFinishedAndBeforeOtherWorkloads() throws InterruptedException {
    update(statefulSet("first"), job("first"));
    CtlFetchedObject pod = awaitPod("Job", "first");
    String first = uid(live(ApiKind.JOB));
    assertThat(update(statefulSet("second"), job("")).state()).isEqualTo(WorkHealth.State.FAILED);
    setStatus(pod, "{phase: Running}");
    assertThat(update(statefulSet("second"), job("second")).message())
        .contains("previous Job to finish");
    assertThat(uid(live(ApiKind.JOB))).isEqualTo(first);
    assertThat(FederationFixture.image(live(ApiKind.STATEFUL_SET))).isEqualTo("first");

    setStatus(pod, "{phase: Succeeded}");
    awaitPod("Job", "second");
    assertThat(FederationFixture.image(live(ApiKind.STATEFUL_SET))).isEqualTo("second");

    // The second Job's pod never starts.
    JsonObject kept = job("third");
    putAnnotation(kept, FederationNames.KEEP_ANNOTATION, "true");
    update(kept);
    awaitPod("Job", "third");
    assertThat(update(job("fourth")).state()).isEqualTo(WorkHealth.State.FAILED);
    assertThat(FederationFixture.image(live(ApiKind.JOB))).isEqualTo("third");
  }

  @ParameterizedTest
  @CsvSource({"Succeeded, HEALTHY", "Failed, FAILED"})
  void finishedJobIsNotCreatedAgainUntilItChanges(String phase, WorkHealth.State state)
      throws InterruptedException {
    update(workload("Job", "first", "backoffLimit: 0, ttlSecondsAfterFinished: 0"));
    setStatus(awaitPod("Job", "first"), "{phase: " + phase + "}");
    String first = uid(live(ApiKind.JOB));
    FederationCluster.await(
        "the TTL to delete the Job",
        () -> {
          sync(newAgent());
          return !uid(live(ApiKind.JOB)).equals(first);
        });
    assertThat(sync(newAgent()).state()).isEqualTo(state);
    assertThat(update(job("first"), map("a")).state()).isEqualTo(state);
    assertThat(live(ApiKind.JOB).isEmpty()).isTrue();
    update(job("second"));
    assertThat(FederationFixture.image(live(ApiKind.JOB))).isEqualTo("second");
  }

  @Test
  void deletesOnlyTheStatefulSetPodOfAnAbandonedRevision() throws InterruptedException {
    update(statefulSet("good"));
    CtlFetchedObject good = awaitPod("StatefulSet", "good");
    update(statefulSet("bad"));
    FederationCluster.await(
        "the advice", () -> sync(newAgent()).message().contains("outdated pod app-0"));
    assertThat(awaitPod("StatefulSet", "good").hasSameUid(good)).isTrue();

    setStatus(good, "{phase: Running, conditions: [{type: Ready, status: 'True'}]}");
    awaitPod("StatefulSet", "bad");
    update(statefulSet("good"));
    awaitPod("StatefulSet", "good");
  }

  @Test
  void aManifestWithoutANameIsNeitherAppliedNorPruned() {
    update(map("a"), map("b"));
    for (String metadata : List.of("{}", "{name: ' '}", "{generateName: x}")) {
      JsonObject nameless = map("").put("metadata", yaml(metadata).put("namespace", namespace));
      work.json()
          .ensureObject("spec")
          .ensureObject("workload")
          .ensureList("manifests")
          .add(nameless);
    }
    assertThat(sync(newAgent()).message()).contains("metadata.name is required");
    JsonObject inventory = member.find(ApiKind.APPLIED_WORK, "", namespace).orElseThrow();
    JsonArray stored = inventory.ensureObject("status").ensureList("appliedResources").deepCopy();
    assertThat(stored).hasSize(3);

    stored.add(JsonObject.of("kind", "ConfigMap", "namespace", namespace, "name", ""));
    stored.add(JsonObject.of("kind", "ConfigMap", "name", "a"));
    member.updateStatus(ApiKind.APPLIED_WORK, inventory, JsonObject.of("appliedResources", stored));
    assertThat(update(map("a"))).isEqualTo(WorkHealth.HEALTHY);
    assertThat(maps()).containsExactly("a");
  }

  @Test
  void memberLimitsTheNamespaces() {
    allowedNamespaces = List.of(namespace);
    assertThat(update(map("a"))).isEqualTo(WorkHealth.HEALTHY);
    for (ApiKind kind : List.of(ApiKind.CLUSTER_ROLE, ApiKind.SERVICE_ACCOUNT)) {
      assertThat(update(kind.newObject("default", namespace)).message()).contains("accepts only");
      assertThat(member.find(kind, "default", namespace)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"hpa, 2", "custom-autoscaler, 3", "kubectl, 1"})
  void leavesReplicasOnlyToAutoscalers(String scaler, long expected) throws InterruptedException {
    String deployment =
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          paused: true
          replicas: %d
          selector: {matchLabels: {app: web}}
          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: %s}]}}
        """;
    String path = ResourceDiscovery.DEPLOYMENTS.path(namespace, "web");
    update(yaml(deployment.formatted(2, "first")));
    if (scaler.equals("hpa")) {
      member.save(
          ApiKind.HPA,
          ApiKind.HPA
              .newObject(namespace, "web")
              .put(
                  "spec",
                  yaml(
                      "maxReplicas: 5\n"
                          + "scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}")));
    } else {
      member
          .connection()
          .send(
              "PATCH",
              path + "/scale?fieldManager=" + scaler,
              PatchType.MERGE.contentType(),
              yaml("spec: {replicas: 3}"));
    }
    FederationCluster.await(
        "the new image",
        () -> {
          update(yaml(deployment.formatted(1, "second")));
          return member.connection().get(path).toString().contains("second");
        });
    assertThat(member.connection().get(path).integerAt("spec", "replicas")).isEqualTo(expected);
  }
}
