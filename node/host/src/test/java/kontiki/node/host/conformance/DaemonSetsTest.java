package kontiki.node.host.conformance;

import static kontiki.node.host.conformance.Workloads.IDLE;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for DaemonSets. */
@ExtendWith(OnCluster.class)
class DaemonSetsTest {
  private static final String HASH = "controller-revision-hash";
  private static final String ABSENT = "kontiki/absent:1";

  @Test
  @DisplayName("Daemon set should run and stop simple daemon")
  void eachNodeHasOneAndGetsAnother(Space space) {
    create(space, "");
    Pod first = awaitEverywhere(space).getFirst();
    space.of(Pod.class).delete(Workloads.name(first), DeleteOptions.DEFAULT);
    awaitSuccessor(space, first);
  }

  @Test
  @DisplayName("Daemon set should run and stop complex daemon")
  void theLabelsOfANodeSayWhetherItHasOne(Space space) {
    String key = space.name();
    String node = Workloads.name(nodes(space).getFirst());
    create(space, "nodeSelector: {%s: blue}, ".formatted(key));
    try {
      DaemonSet idle = awaitScheduled(space, 0);
      assertThat(idle.getStatus().getCurrentNumberScheduled()).isZero();
      label(space, node, "\"blue\"");
      assertThat(Workloads.awaitReady(space, "web", 1)).map(Pods::nodeName).containsExactly(node);
      label(space, node, "\"green\"");
      Workloads.awaitNone(space, Pod.class, "app=web");
      patch(
          space,
          """
          {"spec": {"updateStrategy": {"type": "RollingUpdate"},
            "template": {"spec": {"nodeSelector": {"%s": "green"}}}}}
          """
              .formatted(key));
      assertThat(Workloads.awaitReady(space, "web", 1)).map(Pods::nodeName).containsExactly(node);
    } finally {
      label(space, node, "null");
    }
  }

  @Test
  @DisplayName("Daemon set should retry creating failed daemon pods")
  void aFailedPodIsReplaced(Space space) {
    create(space, "");
    Pod first = awaitEverywhere(space).getFirst();
    String failed = "{\"status\":{\"phase\":\"Failed\"}}";
    assertThat(Workloads.patch(space, Pod.class, Workloads.name(first), failed, "status"))
        .isNotNull();
    awaitSuccessor(space, first);
    space.awaitEnd(Pod.class, Workloads.name(first));
  }

  @Test
  @DisplayName(
      "Daemon set should update pod when spec was updated and update strategy is RollingUpdate")
  void anUpdateReplacesEachPod(Space space) {
    create(space, "");
    List<Pod> old = awaitEverywhere(space);
    assertThat(revisions(space, "app=web")).hasSize(1);
    setImage(space, Space.IMAGE);
    List<Pod> updated = awaitImage(space, Space.IMAGE);
    assertThat(updated).extracting(Workloads::uid).doesNotContainAnyElementsOf(uids(old));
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
  void aRollbackLeavesThePodsThatWereNotUpdated(Space space) {
    create(space, "");
    List<Pod> old = awaitEverywhere(space);
    setImage(space, ABSENT);
    List<Pod> stuck =
        Workloads.awaitAll(
            space,
            Pod.class,
            "app=web",
            "were stuck in the update",
            pods ->
                pods.size() == old.size()
                    && pods.stream().anyMatch(pod -> Workloads.image(pod).equals(ABSENT)));
    Set<String> untouched = uids(stuck);
    untouched.retainAll(uids(old));
    assertThat(untouched).hasSize(old.size() - 1);
    setImage(space, IDLE);
    assertThat(uids(awaitImage(space, IDLE))).containsAll(untouched);
  }

  @Test
  @DisplayName("Daemon set should list and delete a collection of DaemonSets")
  void daemonSetsGoTogether(Space space) {
    create(space, "");
    awaitEverywhere(space);
    assertThat(Workloads.all(space, DaemonSet.class, "set=web")).hasSize(1);
    space
        .of(DaemonSet.class)
        .deleteCollection(DeleteOptions.DEFAULT, ListOptions.labels("set=web"));
    Workloads.awaitNone(space, DaemonSet.class, "set=web");
    Workloads.awaitNone(space, Pod.class, "app=web");
  }

  @Test
  @DisplayName("ControllerRevision should manage the lifecycle of a ControllerRevision")
  void revisionsAreObjectsLikeOthers(Space space) {
    create(space, "");
    awaitEverywhere(space);
    DaemonSet set = space.of(DaemonSet.class).get("web");
    ControllerRevision first = revisions(space, "app=web").getFirst();
    assertThat(Owners.isControlledBy(first, set)).isTrue();
    String patch = "{\"metadata\":{\"labels\":{\"test\":\"patched\"}}}";
    ControllerRevision patched =
        Workloads.patch(space, ControllerRevision.class, Workloads.name(first), patch);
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
    space.awaitEnd(ControllerRevision.class, "web-second");

    setImage(space, Space.IMAGE);
    awaitImage(space, Space.IMAGE);
    assertThat(revisions(space, "app=web")).hasSize(2);
    space
        .of(ControllerRevision.class)
        .deleteCollection(DeleteOptions.DEFAULT, ListOptions.labels("test=patched"));
    Workloads.awaitNone(space, ControllerRevision.class, "test=patched");
    assertThat(revisions(space, "app=web")).hasSize(1);
  }

  private static void create(Space space, String podSpec) {
    var unused =
        space.create(
            DaemonSet.class,
            "metadata: {name: web, labels: {set: web}}\n"
                + Workloads.spec("web", IDLE, "")
                    .replace("spec: {term", "spec: {" + podSpec + "term"));
  }

  private static void setImage(Space space, String image) {
    String policy = image.equals(ABSENT) ? "Never" : "IfNotPresent";
    String containers = Workloads.containers(image, policy);
    patch(space, "{\"spec\":{\"template\":{\"spec\":{%s}}}}".formatted(containers));
  }

  private static void patch(Space space, String json) {
    assertThat(Workloads.patch(space, DaemonSet.class, "web", json)).isNotNull();
  }

  private static void label(Space space, String node, String value) {
    String labels = "{\"metadata\":{\"labels\":{\"%s\":%s}}}".formatted(space.name(), value);
    assertThat(Workloads.patch(space, Node.class, node, labels)).isNotNull();
  }

  private static List<Node> nodes(Space space) {
    return space.of(Node.class).list(ListOptions.ALL).items();
  }

  private static List<ControllerRevision> revisions(Space space, String labels) {
    return Workloads.all(space, ControllerRevision.class, labels);
  }

  private static DaemonSet awaitScheduled(Space space, int wanted) {
    return space.await(
        DaemonSet.class,
        "web",
        "wanted " + wanted,
        set ->
            set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration())
                && set.getStatus().getDesiredNumberScheduled() == wanted);
  }

  private static List<Pod> awaitEverywhere(Space space) {
    int nodes = nodes(space).size();
    List<Pod> pods = Workloads.awaitReady(space, "web", nodes);
    assertThat(pods.stream().map(Pods::nodeName).distinct()).hasSize(nodes);
    return pods;
  }

  private static List<Pod> awaitImage(Space space, String image) {
    int nodes = nodes(space).size();
    return Workloads.awaitAll(
        space,
        Pod.class,
        "app=web",
        "were all of the image " + image,
        pods ->
            pods.size() == nodes
                && pods.stream()
                    .allMatch(pod ->
                        Workloads.image(pod).equals(image)
                            && Pods.isReady(pod)
                            && Pods.isActive(pod)));
  }

  private static void awaitSuccessor(Space space, Pod gone) {
    var unused =
        Workloads.awaitAll(
            space,
            Pod.class,
            "app=web",
            "had a successor of " + Workloads.name(gone),
            pods ->
                pods.stream()
                    .anyMatch(pod ->
                        !Workloads.uid(pod).equals(Workloads.uid(gone))
                            && Pods.nodeName(pod).equals(Pods.nodeName(gone))
                            && Pods.isReady(pod)));
  }

  private static Set<String> uids(List<Pod> pods) {
    return pods.stream().map(Workloads::uid).collect(Collectors.toCollection(TreeSet::new));
  }
}
