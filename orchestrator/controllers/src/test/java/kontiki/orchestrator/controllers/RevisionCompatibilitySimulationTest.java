package kontiki.orchestrator.controllers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workloads that another controller manager or an earlier release rolled out keep their pods. */
class RevisionCompatibilitySimulationTest {
  private static final String TEMPLATE =
      """
      {"metadata":{"labels":{"app":"a"}},"spec":{"restartPolicy":"Always","hostNetwork":false,\
      "containers":[{"name":"c","image":"i:1","args":["a && b > c"]}]}}\
      """;

  /** The same template with other defaults, in the key order of release de3bd7f8. */
  private static final String OTHER_DEFAULTS =
      """
      {"spec":{"template":{"metadata":{"labels":{"app":"a"}},"spec":{"containers":\
      [{"args":["a && b > c"],"image":"i:1","name":"c"}],"dnsPolicy":"ClusterFirst"},\
      "$patch":"replace"}}}\
      """;

  /** The data as kube-controller-manager writes it. */
  private static final String KUBERNETES_DATA =
      """
      {"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"a"}},"spec":\
      {"containers":[{"args":["a \\u0026\\u0026 b \\u003e c"],"image":"i:1","name":"c",\
      "resources":{}}],"restartPolicy":"Always"}}}}\
      """;

  private final ControllerSimulation sim = new ControllerSimulation(7);

  @BeforeEach
  void addNode() {
    sim.addNode("n1");
  }

  @ParameterizedTest
  @ValueSource(strings = {KUBERNETES_DATA, OTHER_DEFAULTS})
  void statefulSetKeepsPodOfForeignRevision(String data) {
    revision("web-old", "controller.kubernetes.io/hash", "old", 1, data);
    String uid = pod("web-0", "web-old");
    Resource<StatefulSet> sets = workload(StatefulSet.class);
    sim.settle(() -> sets.get("web").getStatus() != null);

    assertThat(sets.get("web").getStatus().getUpdateRevision()).isEqualTo("web-old");
    assertThat(podUids()).containsExactly(uid);
  }

  @ParameterizedTest
  @ValueSource(strings = {KUBERNETES_DATA, OTHER_DEFAULTS})
  void daemonSetKeepsPodAndLeavesRevisionThatKubernetesRecognizes(String data) {
    revision("web-old", "controller-revision-hash", "old", 3, data);
    String uid = pod("web-x", "old");
    Resource<DaemonSet> sets = workload(DaemonSet.class);
    sim.settle(() -> sets.get("web").getStatus() != null);

    assertThat(podUids()).containsExactly(uid);
    assertThat(revisions())
        .singleElement()
        .satisfies(revision -> {
          assertThat(revision.getMetadata().getLabels())
              .containsEntry("controller-revision-hash", "old");
          assertThat(revision.getRevision()).isEqualTo(3);
          assertThat(Json.text(revision.getData()))
              .isEqualTo(Json.tree(KUBERNETES_DATA.getBytes(UTF_8)).toString());
        });
  }

  @Test
  void daemonSetKeepsPodOfOlderRevisionWithEquivalentTemplate() {
    revision("web-old", "controller-revision-hash", "old", 1, OTHER_DEFAULTS);
    revision("web-new", "controller-revision-hash", "new", 2, KUBERNETES_DATA);
    String uid = pod("web-x", "old");
    Resource<DaemonSet> sets = workload(DaemonSet.class);
    sim.settle(() -> sets.get("web").getStatus() != null);

    assertThat(podUids()).containsExactly(uid);
  }

  @ParameterizedTest
  @ValueSource(strings = {"7", "{}", "{\"spec\":{\"template\":{\"spec\":{\"containers\":1}}}}"})
  void malformedRevisionMatchesNoTemplate(String data) {
    revision("web-old", "controller.kubernetes.io/hash", "old", 1, data);
    workload(StatefulSet.class);
    sim.settle(() -> podUids().size() == 1);

    assertThat(revisions()).hasSize(2);
  }

  @Test
  void newRevisionIsSentWithTheBytesThatKubernetesWrites() {
    PodTemplateSpec template = Json.read(TEMPLATE.getBytes(UTF_8), PodTemplateSpec.class);
    StatefulSet set = workload(StatefulSet.class).get("web");

    assertThat(Json.text(ControllerRevisions.build(set, template, "h", 1)))
        .contains("\"data\":" + KUBERNETES_DATA, "\"controller.kubernetes.io/hash\":\"h\"");
  }

  @Test
  void deploymentKeepsReplicaSetWithOtherDefaults() {
    create(
        ReplicaSet.class,
        """
        {"metadata":{"name":"web-old","labels":{"app":"a"}},"spec":{"replicas":1,
         "selector":{"matchLabels":{"app":"a"}},"template":%s}}\
        """
            .formatted(TEMPLATE.replace("\"restartPolicy\":\"Always\",", "")));
    Resource<Deployment> deployments = workload(Deployment.class);
    sim.settle(() -> deployments.get("web").getStatus() != null);

    assertThat(sim.client.resource(ReplicaSet.class).listAll(ListOptions.ALL).items()).hasSize(1);
  }

  private <T extends HasMetadata> Resource<T> workload(Class<T> type) {
    sim.settle(() -> true);
    create(
        type,
        """
        {"metadata":{"name":"web"},"spec":{"selector":{"matchLabels":{"app":"a"}},"template":%s}}\
        """
            .formatted(TEMPLATE));
    return sim.client.resource(type).inNamespace("default");
  }

  private void revision(String name, String label, String hash, int number, String data) {
    create(
        ControllerRevision.class,
        """
        {"metadata":{"name":"%s","labels":{"app":"a","%s":"%s"}},"revision":%d,"data":%s}\
        """
            .formatted(name, label, hash, number, data));
  }

  private String pod(String name, String revision) {
    return create(
            Pod.class,
            """
            {"metadata":{"name":"%s","labels":{"app":"a","controller-revision-hash":"%s"}},
             "spec":{"nodeName":"n1","containers":[{"name":"c","image":"i:1"}]}}\
            """
                .formatted(name, revision))
        .getMetadata()
        .getUid();
  }

  private <T extends HasMetadata> T create(Class<T> type, String json) {
    T object = Json.read(json.getBytes(UTF_8), type);
    object.getMetadata().setNamespace("default");
    return sim.client.resource(type).create(object);
  }

  private List<String> podUids() {
    return sim.activePods().stream().map(pod -> pod.getMetadata().getUid()).toList();
  }

  private List<ControllerRevision> revisions() {
    return sim.client.resource(ControllerRevision.class).listAll(ListOptions.ALL).items();
  }
}
