package kontiki.conformance;

import static kontiki.conformance.WorkloadFixtures.IDLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for Deployment rollouts. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class DeploymentsTest {
  private static final String REVISION = "deployment.kubernetes.io/revision";
  private static final String ABSENT = "127.0.0.1:1/absent:1";

  @Test
  @DisplayName("Deployment RollingUpdateDeployment should delete old pods and create new ones")
  void rollingUpdateAdoptsAndReplacesOldReplicaSet(TestNamespace space) {
    ReplicaSet old =
        space.create(
            ReplicaSet.class,
            "metadata: {name: old, labels: {app: web}, annotations: {%s: '3546343826724305832'}}\n"
                    .formatted(REVISION)
                + WorkloadFixtures.spec("web", TestNamespace.IMAGE, "replicas: 1"));
    WorkloadFixtures.awaitReady(space, "web", 1);
    Deployment made =
        space.create(
            Deployment.class,
            "metadata: {name: web}\n" + WorkloadFixtures.spec("web", IDLE, "replicas: 1"));
    Deployment done = awaitRollout(space, "web", 1);
    assertThat(done.getMetadata().getAnnotations()).containsEntry(REVISION, "3546343826724305833");
    assertThat(WorkloadFixtures.awaitReady(space, "web", 1).getFirst())
        .satisfies(pod -> assertThat(WorkloadFixtures.image(pod)).isEqualTo(IDLE));
    List<ReplicaSet> sets = WorkloadFixtures.all(space, ReplicaSet.class, "app=web");
    assertThat(sets).hasSize(2).allMatch(set -> Owners.isControlledBy(set, made));
    assertThat(sets)
        .filteredOn(set -> WorkloadFixtures.uid(set).equals(WorkloadFixtures.uid(old)))
        .singleElement()
        .satisfies(set -> assertThat(set.getSpec().getReplicas()).isZero());
  }

  @Test
  @DisplayName("Deployment RecreateDeployment should delete old pods and create new ones")
  void recreateWaitsForOldPodsToTerminate(TestNamespace space) {
    create(space, TestNamespace.IMAGE, "replicas: 2, strategy: {type: Recreate}");
    awaitRollout(space, "web", 2);
    setImage(space, IDLE);
    WorkloadFixtures.awaitAll(
        space,
        Pod.class,
        "app=web",
        "were two new pods",
        pods -> {
          List<Pod> fresh = pods.stream().filter(pod -> hasImage(pod, IDLE)).toList();
          assertThat(pods)
              .filteredOn(pod -> !fresh.isEmpty() && !hasImage(pod, IDLE))
              .as("old pods running alongside new pods")
              .allMatch(Pods::isFinished);
          return fresh.stream().filter(Pods::isReady).count() == 2;
        });
    assertThat(awaitRollout(space, "web", 2).getMetadata().getAnnotations())
        .containsEntry(REVISION, "2");
  }

  @Test
  @DisplayName("Deployment deployment should delete old replica sets")
  void deletesOldReplicaSetsBeyondHistoryLimit(TestNamespace space) {
    ReplicaSet old =
        space.create(
            ReplicaSet.class,
            "metadata: {name: old, labels: {app: web}}\n"
                + WorkloadFixtures.spec("web", TestNamespace.IMAGE, "replicas: 1"));
    WorkloadFixtures.awaitReady(space, "web", 1);
    create(space, IDLE, "replicas: 1, revisionHistoryLimit: 0");
    space.awaitDeleted(ReplicaSet.class, WorkloadFixtures.name(old));
    assertThat(WorkloadFixtures.all(space, ReplicaSet.class, "app=web")).hasSize(1);
    awaitRollout(space, "web", 1);
  }

  @Test
  @DisplayName("Deployment deployment should support rollover")
  void supportsRollover(TestNamespace space) {
    create(
        space,
        TestNamespace.IMAGE,
        "replicas: 1, minReadySeconds: 2, strategy: {rollingUpdate: {maxUnavailable: 0,"
            + " maxSurge: 1}}");
    awaitRollout(space, "web", 1);
    setImage(space, ABSENT);
    WorkloadFixtures.awaitAll(
        space,
        Pod.class,
        "app=web",
        "had a pod with the missing image",
        pods -> pods.stream().anyMatch(pod -> hasImage(pod, ABSENT)));
    setImage(space, IDLE);
    awaitRollout(space, "web", 1);
    assertThat(WorkloadFixtures.awaitReady(space, "web", 1)).allMatch(pod -> hasImage(pod, IDLE));
    assertThat(WorkloadFixtures.all(space, ReplicaSet.class, "app=web"))
        .hasSize(3)
        .filteredOn(set -> set.getSpec().getReplicas() > 0)
        .hasSize(1);
  }

  @Test
  @Tag("long")
  @DisplayName("Deployment deployment should support proportional scaling")
  void scalesProportionallyDuringRollout(TestNamespace space) {
    create(
        space, IDLE, "replicas: 10, strategy: {rollingUpdate: {maxSurge: 3, maxUnavailable: 2}}");
    awaitRollout(space, "web", 10);
    setImage(space, ABSENT);
    awaitReplicas(space, 8, 5);
    patch(space, "{\"spec\":{\"replicas\":30}}");
    awaitReplicas(space, 20, 13);
  }

  @Test
  @DisplayName("Deployment should run the lifecycle of a Deployment")
  void deploymentLifecycle(TestNamespace space) {
    space.create(
        Deployment.class,
        "metadata: {name: web, labels: {test: static}}\n"
            + WorkloadFixtures.spec("web", TestNamespace.IMAGE, "replicas: 1"));
    awaitRollout(space, "web", 1);
    patch(
        space,
        """
        {"metadata": {"labels": {"test": "patched"}}, "spec": {"replicas": 2, "template": {"spec":
          {"containers": [{"name": "main", "image": "%s"}]}}}}
        """
            .formatted(IDLE));
    Deployment patched = awaitRollout(space, "web", 2);
    assertThat(patched.getMetadata().getLabels()).containsEntry("test", "patched");
    assertThat(space.admin().resource(Deployment.class).list(ListOptions.labels("test=patched")))
        .satisfies(found ->
            assertThat(found.items())
                .anyMatch(one -> WorkloadFixtures.uid(one).equals(WorkloadFixtures.uid(patched))));
    Deployment status =
        WorkloadFixtures.patch(
            space,
            Deployment.class,
            "web",
            "{\"status\":{\"readyReplicas\":0,\"availableReplicas\":0}}",
            "status");
    assertThat(Objects.requireNonNullElse(status.getStatus().getReadyReplicas(), 0)).isZero();
    awaitRollout(space, "web", 2);
    space.of(Deployment.class).deleteCollection(DeleteOptions.DEFAULT, ListOptions.ALL);
    space.awaitDeleted(Deployment.class, "web");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  private static void create(TestNamespace space, String image, String more) {
    space.create(
        Deployment.class, "metadata: {name: web}\n" + WorkloadFixtures.spec("web", image, more));
  }

  private static void setImage(TestNamespace space, String image) {
    String policy = image.equals(ABSENT) ? "Never" : "IfNotPresent";
    String containers = WorkloadFixtures.containers(image, policy);
    patch(space, "{\"spec\":{\"template\":{\"spec\":{%s}}}}".formatted(containers));
  }

  private static void patch(TestNamespace space, String json) {
    assertThat(WorkloadFixtures.patch(space, Deployment.class, "web", json)).isNotNull();
  }

  private static boolean hasImage(Pod pod, String image) {
    return WorkloadFixtures.image(pod).equals(image);
  }

  /** Waits until all pods use the newest template and are available. */
  static Deployment awaitRollout(TestNamespace space, String name, int replicas) {
    return space.await(
        Deployment.class,
        name,
        "had rolled out " + replicas,
        one ->
            one.getStatus() != null
                && one.getMetadata().getGeneration().equals(one.getStatus().getObservedGeneration())
                && isCount(one.getStatus().getReplicas(), replicas)
                && isCount(one.getStatus().getUpdatedReplicas(), replicas)
                && isCount(one.getStatus().getAvailableReplicas(), replicas));
  }

  private static boolean isCount(Integer now, int wanted) {
    return now != null && now == wanted;
  }

  private static void awaitReplicas(TestNamespace space, int old, int fresh) {
    WorkloadFixtures.awaitAll(
        space,
        ReplicaSet.class,
        "app=web",
        "had %d and %d replicas".formatted(old, fresh),
        sets ->
            sets.stream()
                .map(set -> set.getSpec().getReplicas())
                .sorted()
                .toList()
                .equals(List.of(fresh, old)));
  }
}
