package kontiki.conformance;

import static kontiki.conformance.WorkloadFixtures.IDLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ReplicationControllerCondition;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Conformance tests for the replicas and pod ownership of ReplicaSets and ReplicationControllers.
 */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ReplicasTest {
  @Test
  @DisplayName(
      "ReplicationController should serve a basic image on each replica with a public image")
  void eachReplicationControllerPodServes(TestNamespace space) {
    createController(space, TestNamespace.IMAGE, 2);
    assertEachPodServes(space);
  }

  @Test
  @DisplayName("ReplicaSet should serve a basic image on each replica with a public image")
  void eachReplicaSetPodServes(TestNamespace space) {
    createSet(space, TestNamespace.IMAGE, 2);
    assertEachPodServes(space);
  }

  private static void assertEachPodServes(TestNamespace space) {
    for (Pod pod : WorkloadFixtures.awaitReady(space, "web", 2)) {
      String path =
          space
              .of(Pod.class)
              .ref()
              .path(space.name(), WorkloadFixtures.name(pod) + ":8080", "proxy/");
      assertThat(new String(space.admin().get(path), StandardCharsets.UTF_8))
          .isEqualTo("You've hit " + WorkloadFixtures.name(pod) + "\n");
    }
  }

  @Test
  @DisplayName(
      "ReplicaSet should adopt matching pods on creation and release no longer matching pods")
  void replicaSetAdoptsAndReleasesPods(TestNamespace space) {
    Pod orphan = WorkloadFixtures.idlePod(space, "orphan", "web", "");
    createSet(space, IDLE, 1);
    awaitOwner(space, space.of(ReplicaSet.class).get("web"));
    assertReleases(space, orphan);
  }

  @Test
  @DisplayName("ReplicationController should adopt matching pods on creation")
  void replicationControllerAdoptsPods(TestNamespace space) {
    Pod orphan = WorkloadFixtures.idlePod(space, "orphan", "web", "");
    createController(space, IDLE, 1);
    awaitOwner(space, space.of(ReplicationController.class).get("web"));
    assertThat(WorkloadFixtures.awaitReady(space, "web", 1))
        .map(WorkloadFixtures::uid)
        .containsExactly(WorkloadFixtures.uid(orphan));
  }

  @Test
  @DisplayName("ReplicationController should release no longer matching pods")
  void replicationControllerReleasesPods(TestNamespace space) {
    createController(space, IDLE, 1);
    assertReleases(space, WorkloadFixtures.awaitReady(space, "web", 1).getFirst());
  }

  @Test
  @DisplayName("ReplicaSet Replace and Patch tests")
  void replacesAndPatchesReplicaSet(TestNamespace space) {
    createSet(space, TestNamespace.IMAGE, 1);
    WorkloadFixtures.awaitReady(space, "web", 1);
    ReplicaSet two = space.of(ReplicaSet.class).get("web");
    two.getMetadata().setResourceVersion(null);
    two.getSpec().setReplicas(2);
    assertThat(space.of(ReplicaSet.class).update(two).getSpec().getReplicas()).isEqualTo(2);
    WorkloadFixtures.awaitReady(space, "web", 2);
    ReplicaSet patched =
        WorkloadFixtures.patch(
            space,
            ReplicaSet.class,
            "web",
            """
            {"metadata": {"labels": {"test": "patched"}}, "spec": {"replicas": 3, "template":
              {"spec": {"containers": [{"name": "main", "image": "%s"}]}}}}
            """
                .formatted(IDLE));
    assertThat(patched.getMetadata().getLabels()).containsEntry("test", "patched");
    assertThat(WorkloadFixtures.awaitReady(space, "web", 3))
        .filteredOn(pod -> WorkloadFixtures.image(pod).equals(IDLE))
        .hasSize(1);
    space.await(
        ReplicaSet.class,
        "web",
        "had three ready pods",
        set -> Objects.equals(set.getStatus().getReadyReplicas(), 3));
  }

  @Test
  @DisplayName("ReplicaSet should list and delete a collection of ReplicaSets")
  void deletesReplicaSetCollection(TestNamespace space) {
    createSet(space, IDLE, 3);
    WorkloadFixtures.awaitReady(space, "web", 3);
    assertThat(space.of(ReplicaSet.class).list(ListOptions.labels("set=web")).items()).hasSize(1);
    space
        .of(ReplicaSet.class)
        .deleteCollection(DeleteOptions.DEFAULT, ListOptions.labels("set=web"));
    WorkloadFixtures.awaitNone(space, ReplicaSet.class, "set=web");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  @Test
  @DisplayName(
      "ReplicationController should surface a failure condition on a common issue like exceeded"
          + " quota")
  void replicationControllerReportsExceededQuota(TestNamespace space) {
    space.create(ResourceQuota.class, "metadata: {name: two}\nspec: {hard: {pods: '2'}}\n");
    var counted =
        space.await(
            ResourceQuota.class,
            "two",
            "was counted",
            quota -> quota.getStatus() != null && quota.getStatus().getUsed().containsKey("pods"));
    assertThat(counted.getStatus().getHard()).containsKey("pods");
    createController(space, IDLE, 3);
    var failed =
        space.await(
            ReplicationController.class,
            "web",
            "reported the condition",
            one -> failure(one).isPresent());
    assertThat(failure(failed).orElseThrow().getReason()).isEqualTo("FailedCreate");
    assertThat(
            WorkloadFixtures.patch(
                space, ReplicationController.class, "web", "{\"spec\":{\"replicas\":2}}"))
        .isNotNull();
    var well =
        space.await(ReplicationController.class, "web", "recovered", one -> failure(one).isEmpty());
    assertThat(well.getSpec().getReplicas()).isEqualTo(2);
  }

  @Test
  @DisplayName("ReplicationController should test the lifecycle of a ReplicationController")
  void replicationControllerLifecycle(TestNamespace space) {
    createController(space, IDLE, 1);
    WorkloadFixtures.awaitReady(space, "web", 1);
    ReplicationController patched =
        patch(space, "{\"metadata\":{\"labels\":{\"test\":\"patched\"}}}");
    assertThat(patched.getMetadata().getLabels()).containsEntry("test", "patched");
    ReplicationController status =
        patch(space, "{\"status\":{\"readyReplicas\":0,\"availableReplicas\":0}}", "status");
    assertThat(Objects.requireNonNullElse(status.getStatus().getReadyReplicas(), 0)).isZero();
    assertThat(patch(space, "{\"spec\":{\"replicas\":2}}", "scale")).isNotNull();
    WorkloadFixtures.awaitReady(space, "web", 2);
    ReplicationController ready =
        space.await(
            ReplicationController.class,
            "web",
            "had two ready pods",
            one -> Objects.equals(one.getStatus().getReadyReplicas(), 2));
    ready.getMetadata().setAnnotations(Map.of("written", "by a test"));
    ready.getMetadata().setResourceVersion(null);
    assertThat(space.of(ReplicationController.class).update(ready).getMetadata().getAnnotations())
        .containsEntry("written", "by a test");
    assertThat(
            space
                .admin()
                .resource(ReplicationController.class)
                .list(ListOptions.labels("test=patched"))
                .items())
        .anyMatch(one -> WorkloadFixtures.uid(one).equals(WorkloadFixtures.uid(ready)));
    space
        .of(ReplicationController.class)
        .deleteCollection(
            DeleteOptions.DEFAULT.propagating("Background"), ListOptions.labels("test=patched"));
    space.awaitDeleted(ReplicationController.class, "web");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  private static ReplicationController patch(
      TestNamespace space, String json, String... subresource) {
    return WorkloadFixtures.patch(space, ReplicationController.class, "web", json, subresource);
  }

  private static void createSet(TestNamespace space, String image, int replicas) {
    space.create(
        ReplicaSet.class,
        "metadata: {name: web, labels: {set: web}}\n"
            + servingTemplate(image, WorkloadFixtures.spec("web", image, "replicas: " + replicas)));
  }

  private static void createController(TestNamespace space, String image, int replicas) {
    space.create(
        ReplicationController.class,
        "metadata: {name: web}\nspec: {replicas: %d, selector: {app: web}, template: %s}\n"
            .formatted(replicas, servingTemplate(image, WorkloadFixtures.template("web", image))));
  }

  private static String servingTemplate(String image, String template) {
    return image.equals(TestNamespace.IMAGE)
        ? WorkloadFixtures.servingTemplate(template)
        : template;
  }

  private static void awaitOwner(TestNamespace space, HasMetadata owner) {
    space.await(Pod.class, "orphan", "was adopted", pod -> Owners.isControlledBy(pod, owner));
  }

  /** Asserts that a pod which no longer matches loses its owner and is replaced. */
  private static void assertReleases(TestNamespace space, Pod pod) {
    assertThat(
            WorkloadFixtures.patch(
                space,
                Pod.class,
                WorkloadFixtures.name(pod),
                "{\"metadata\":{\"labels\":{\"app\":\"other\"}}}"))
        .isNotNull();
    Pod free =
        space.await(
            Pod.class,
            WorkloadFixtures.name(pod),
            "was released",
            one -> Owners.controllerOf(one).isEmpty());
    assertThat(WorkloadFixtures.awaitReady(space, "web", 1))
        .noneMatch(one -> WorkloadFixtures.uid(one).equals(WorkloadFixtures.uid(free)));
  }

  private static Optional<ReplicationControllerCondition> failure(ReplicationController one) {
    return one.getStatus() == null
        ? Optional.empty()
        : one.getStatus().getConditions().stream()
            .filter(c -> c.getType().equals("ReplicaFailure"))
            .findFirst();
  }
}
