package kontiki.conformance;

import static kontiki.conformance.WorkloadFixtures.IDLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for DaemonSets. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class DaemonSetsTest {
  private static final String HASH = "controller-revision-hash";
  private static final String ABSENT = "127.0.0.1:1/absent:1";

  @Test
  @DisplayName("Daemon set should run and stop simple daemon")
  void runsAndRecreatesPodOnEachNode(TestNamespace space) {
    create(space, "");
    Pod first = awaitOnAllNodes(space).getFirst();
    space.of(Pod.class).delete(WorkloadFixtures.name(first), DeleteOptions.DEFAULT);
    awaitReplacement(space, first);
  }

  @Test
  @DisplayName("Daemon set should run and stop complex daemon")
  void followsNodeSelector(TestNamespace space) {
    String key = space.name();
    String node = WorkloadFixtures.name(nodes(space).getFirst());
    create(space, "nodeSelector: {%s: blue}, ".formatted(key));
    try {
      DaemonSet idle = awaitScheduled(space, 0);
      assertThat(idle.getStatus().getCurrentNumberScheduled()).isZero();
      label(space, node, "\"blue\"");
      assertThat(WorkloadFixtures.awaitReady(space, "web", 1))
          .map(Pods::nodeName)
          .containsExactly(node);
      label(space, node, "\"green\"");
      WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
      patch(
          space,
          """
          {"spec": {"updateStrategy": {"type": "RollingUpdate"},
            "template": {"spec": {"nodeSelector": {"%s": "green"}}}}}
          """
              .formatted(key));
      assertThat(WorkloadFixtures.awaitReady(space, "web", 1))
          .map(Pods::nodeName)
          .containsExactly(node);
    } finally {
      label(space, node, "null");
    }
  }

  @Test
  @DisplayName("Daemon set should retry creating failed daemon pods")
  void replacesFailedPod(TestNamespace space) {
    create(space, "");
    Pod first = awaitOnAllNodes(space).getFirst();
    String failed = "{\"status\":{\"phase\":\"Failed\"}}";
    assertThat(
            WorkloadFixtures.patch(
                space, Pod.class, WorkloadFixtures.name(first), failed, "status"))
        .isNotNull();
    awaitReplacement(space, first);
    space.awaitDeleted(Pod.class, WorkloadFixtures.name(first));
  }

  @Test
  @DisplayName(
      "Daemon set should update pod when spec was updated and update strategy is RollingUpdate")
  void rollingUpdateReplacesEachPod(TestNamespace space) {
    create(space, "");
    List<Pod> old = awaitOnAllNodes(space);
    assertThat(revisions(space, "app=web")).hasSize(1);
    setImage(space, TestNamespace.IMAGE);
    List<Pod> updated = awaitImage(space, TestNamespace.IMAGE);
    assertThat(updated).extracting(WorkloadFixtures::uid).doesNotContainAnyElementsOf(uids(old));
    List<ControllerRevision> revisions = revisions(space, "app=web");
    assertThat(revisions).hasSize(2);
    assertThat(revisions)
        .filteredOn(one -> one.getRevision() == 2)
        .singleElement()
        .satisfies(latest ->
            assertThat(updated)
                .allMatch(pod ->
                    latest
                        .getMetadata()
                        .getLabels()
                        .get(HASH)
                        .equals(pod.getMetadata().getLabels().get(HASH))));
  }

  @Test
  @DisplayName("Daemon set should rollback without unnecessary restarts")
  void rollbackKeepsPodsThatWereNotUpdated(TestNamespace space) {
    create(space, "");
    List<Pod> old = awaitOnAllNodes(space);
    setImage(space, ABSENT);
    List<Pod> stuck =
        WorkloadFixtures.awaitAll(
            space,
            Pod.class,
            "app=web",
            "were stuck in the update",
            pods ->
                pods.size() == old.size()
                    && pods.stream().anyMatch(pod -> WorkloadFixtures.image(pod).equals(ABSENT)));
    Set<String> untouched = uids(stuck);
    untouched.retainAll(uids(old));
    assertThat(untouched).hasSize(old.size() - 1);
    setImage(space, IDLE);
    assertThat(uids(awaitImage(space, IDLE))).containsAll(untouched);
  }

  @Test
  @DisplayName("Daemon set should list and delete a collection of DaemonSets")
  void deletesCollection(TestNamespace space) {
    create(space, "");
    awaitOnAllNodes(space);
    assertThat(WorkloadFixtures.all(space, DaemonSet.class, "set=web")).hasSize(1);
    space
        .of(DaemonSet.class)
        .deleteCollection(DeleteOptions.DEFAULT, ListOptions.labels("set=web"));
    WorkloadFixtures.awaitNone(space, DaemonSet.class, "set=web");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  @Test
  @DisplayName("ControllerRevision should manage the lifecycle of a ControllerRevision")
  void controllerRevisionLifecycle(TestNamespace space) {
    create(space, "");
    awaitOnAllNodes(space);
    DaemonSet set = space.of(DaemonSet.class).get("web");
    ControllerRevision first = revisions(space, "app=web").getFirst();
    assertThat(Owners.isControlledBy(first, set)).isTrue();
    String patch = "{\"metadata\":{\"labels\":{\"test\":\"patched\"}}}";
    ControllerRevision patched =
        WorkloadFixtures.patch(
            space, ControllerRevision.class, WorkloadFixtures.name(first), patch);
    assertThat(patched.getMetadata().getLabels()).containsEntry("test", "patched");

    ControllerRevision second =
        space
            .of(ControllerRevision.class)
            .create(
                new ControllerRevisionBuilder()
                    .withNewMetadata()
                    .withName("web-second")
                    .withLabels(Map.of("app", "web"))
                    .withOwnerReferences(Owners.controller(set))
                    .endMetadata()
                    .withData(Map.of("of", "a test"))
                    .withRevision(first.getRevision() + 1)
                    .build());
    second.getMetadata().setLabels(Map.of("app", "web", "test", "updated"));
    assertThat(space.of(ControllerRevision.class).update(second).getMetadata().getLabels())
        .containsEntry("test", "updated");
    assertThat(revisions(space, "app=web")).hasSize(2);
    space.of(ControllerRevision.class).delete("web-second", DeleteOptions.DEFAULT);
    space.awaitDeleted(ControllerRevision.class, "web-second");

    setImage(space, TestNamespace.IMAGE);
    awaitImage(space, TestNamespace.IMAGE);
    assertThat(revisions(space, "app=web")).hasSize(2);
    space
        .of(ControllerRevision.class)
        .deleteCollection(DeleteOptions.DEFAULT, ListOptions.labels("test=patched"));
    WorkloadFixtures.awaitNone(space, ControllerRevision.class, "test=patched");
    assertThat(revisions(space, "app=web")).hasSize(1);
  }

  private static void create(TestNamespace space, String podSpec) {
    space.create(
        DaemonSet.class,
        "metadata: {name: web, labels: {set: web}}\n"
            + WorkloadFixtures.spec("web", IDLE, "")
                .replace("spec: {term", "spec: {" + podSpec + "term"));
  }

  private static void setImage(TestNamespace space, String image) {
    String policy = image.equals(ABSENT) ? "Never" : "IfNotPresent";
    String containers = WorkloadFixtures.containers(image, policy);
    patch(space, "{\"spec\":{\"template\":{\"spec\":{%s}}}}".formatted(containers));
  }

  private static void patch(TestNamespace space, String json) {
    assertThat(WorkloadFixtures.patch(space, DaemonSet.class, "web", json)).isNotNull();
  }

  private static void label(TestNamespace space, String node, String value) {
    String labels = "{\"metadata\":{\"labels\":{\"%s\":%s}}}".formatted(space.name(), value);
    assertThat(WorkloadFixtures.patch(space, Node.class, node, labels)).isNotNull();
  }

  private static List<Node> nodes(TestNamespace space) {
    return space.of(Node.class).list(ListOptions.ALL).items();
  }

  private static List<ControllerRevision> revisions(TestNamespace space, String labels) {
    return WorkloadFixtures.all(space, ControllerRevision.class, labels);
  }

  private static DaemonSet awaitScheduled(TestNamespace space, int wanted) {
    return space.await(
        DaemonSet.class,
        "web",
        "wanted " + wanted,
        set ->
            set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration())
                && set.getStatus().getDesiredNumberScheduled() == wanted);
  }

  private static List<Pod> awaitOnAllNodes(TestNamespace space) {
    int nodes = nodes(space).size();
    List<Pod> pods = WorkloadFixtures.awaitReady(space, "web", nodes);
    assertThat(pods.stream().map(Pods::nodeName).distinct()).hasSize(nodes);
    return pods;
  }

  private static List<Pod> awaitImage(TestNamespace space, String image) {
    int nodes = nodes(space).size();
    return WorkloadFixtures.awaitAll(
        space,
        Pod.class,
        "app=web",
        "were all of the image " + image,
        pods ->
            pods.size() == nodes
                && pods.stream()
                    .allMatch(pod ->
                        WorkloadFixtures.image(pod).equals(image)
                            && Pods.isReady(pod)
                            && Pods.isActive(pod)));
  }

  private static void awaitReplacement(TestNamespace space, Pod gone) {
    WorkloadFixtures.awaitAll(
        space,
        Pod.class,
        "app=web",
        "had a replacement for " + WorkloadFixtures.name(gone),
        pods ->
            pods.stream()
                .anyMatch(pod ->
                    !WorkloadFixtures.uid(pod).equals(WorkloadFixtures.uid(gone))
                        && Pods.nodeName(pod).equals(Pods.nodeName(gone))
                        && Pods.isReady(pod)));
  }

  private static Set<String> uids(List<Pod> pods) {
    return pods.stream().map(WorkloadFixtures::uid).collect(Collectors.toCollection(TreeSet::new));
  }
}
