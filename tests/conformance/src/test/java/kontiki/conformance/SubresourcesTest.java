package kontiki.conformance;

import static kontiki.conformance.WorkloadFixtures.IDLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/**
 * Conformance tests for the scale and status subresources of workloads, while controllers also
 * write them.
 */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class SubresourcesTest {
  private static final String RC =
      "metadata: {name: web}\nspec: {replicas: 1, selector: {app: web}, template: %s}\n"
          .formatted(WorkloadFixtures.template("web", IDLE));

  @Test
  @DisplayName("Deployment Deployment should have a working scale subresource")
  void scalesDeployment(TestNamespace space) {
    create(space, Deployment.class, "replicas: 1");
    assertScales(space, Deployment.class);
    assertPatchesScale(space, Deployment.class);
  }

  @Test
  @DisplayName("ReplicaSet Replicaset should have a working scale subresource")
  void scalesReplicaSet(TestNamespace space) {
    create(space, ReplicaSet.class, "replicas: 1");
    assertScales(space, ReplicaSet.class);
    assertPatchesScale(space, ReplicaSet.class);
  }

  @Test
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality should have a working scale subresource")
  void scalesStatefulSet(TestNamespace space) {
    create(space, StatefulSet.class, "serviceName: web, replicas: 1");
    assertScales(space, StatefulSet.class);
    assertPatchesScale(space, StatefulSet.class);
  }

  @Test
  @DisplayName("ReplicationController should get and update a ReplicationController scale")
  void scalesReplicationController(TestNamespace space) {
    space.create(ReplicationController.class, RC);
    assertScales(space, ReplicationController.class);
  }

  @Test
  @DisplayName("Deployment should validate Deployment Status endpoints")
  void updatesDeploymentStatus(TestNamespace space) {
    create(space, Deployment.class, "replicas: 1");
    WorkloadFixtures.awaitReady(space, "web", 1);
    assertAcceptsConditions(space, Deployment.class);
  }

  @Test
  @DisplayName("ReplicaSet should validate Replicaset Status endpoints")
  void updatesReplicaSetStatus(TestNamespace space) {
    create(space, ReplicaSet.class, "replicas: 1");
    WorkloadFixtures.awaitReady(space, "web", 1);
    assertAcceptsConditions(space, ReplicaSet.class);
  }

  @Test
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality should validate Statefulset Status endpoints")
  void updatesStatefulSetStatus(TestNamespace space) {
    create(space, StatefulSet.class, "serviceName: web, replicas: 1");
    WorkloadFixtures.awaitReady(space, "web", 1);
    assertAcceptsConditions(space, StatefulSet.class);
  }

  @Test
  @DisplayName("Daemon set should verify changes to a daemon set status")
  void updatesDaemonSetStatus(TestNamespace space) {
    create(space, DaemonSet.class, "");
    WorkloadFixtures.awaitAll(
        space, Pod.class, "app=web", "were on both nodes", pods -> pods.size() >= 2);
    assertAcceptsConditions(space, DaemonSet.class);
  }

  @Test
  @DisplayName("Job should apply changes to a job status")
  void updatesJobStatus(TestNamespace space) {
    space.create(
        Job.class,
        """
        metadata: {name: web}
        spec:
          template:
            metadata: {labels: {app: web}}
            spec:
              restartPolicy: Never
              terminationGracePeriodSeconds: 1
              containers: [{name: main, image: '%s'}]
        """
            .formatted(IDLE));
    WorkloadFixtures.awaitReady(space, "web", 1);
    assertAcceptsConditions(space, Job.class);
  }

  private static <T extends HasMetadata> void create(
      TestNamespace space, Class<T> type, String more) {
    space.create(type, "metadata: {name: web}\n" + WorkloadFixtures.spec("web", IDLE, more));
  }

  private static <T extends HasMetadata> void assertScales(TestNamespace space, Class<T> type) {
    WorkloadFixtures.awaitReady(space, "web", 1);
    Scale scale = WorkloadFixtures.scale(space, type, "web");
    assertThat(scale.getSpec().getReplicas()).isEqualTo(1);
    assertThat(scale.getStatus().getSelector()).isEqualTo("app=web");
    scale.getMetadata().setResourceVersion(null);
    scale.getSpec().setReplicas(2);
    byte[] response = space.of(type).subresource("PUT", "web", "scale", scale);
    assertThat(Json.read(response, Scale.class).getSpec().getReplicas()).isEqualTo(2);
    WorkloadFixtures.awaitReady(space, "web", 2);
  }

  private static <T extends HasMetadata> void assertPatchesScale(
      TestNamespace space, Class<T> type) {
    assertThat(WorkloadFixtures.patch(space, type, "web", "{\"spec\":{\"replicas\":4}}", "scale"))
        .isNotNull();
    assertThat(WorkloadFixtures.scale(space, type, "web").getSpec().getReplicas()).isEqualTo(4);
    assertThat(tree(space.of(type).get("web")).at("/spec/replicas").asInt()).isEqualTo(4);
    WorkloadFixtures.awaitReady(space, "web", 4);
  }

  /** Asserts that a client's status update is stored and changes no other part of the object. */
  private static <T extends HasMetadata> void assertAcceptsConditions(
      TestNamespace space, Class<T> type) {
    String condition =
        """
        {"metadata": {"annotations": {"written": "%1$s"}}, "status": {"conditions":
          [{"type": "%1$s", "status": "True", "reason": "Test", "message": "by a test"}]}}
        """;
    T patched =
        WorkloadFixtures.patch(space, type, "web", condition.formatted("StatusPatched"), "status");
    assertThat(hasCondition(patched, "StatusPatched")).as(Json.text(patched)).isTrue();
    String path = space.of(type).ref().path(space.name(), "web", "status");
    T read = Json.read(space.admin().get(path), type);
    assertThat(hasCondition(read, "StatusPatched")).as(Json.text(read)).isTrue();
    String changed = Json.text(read).replace("StatusPatched", "StatusUpdate");
    read = Json.read(changed.getBytes(StandardCharsets.UTF_8), type);
    read.getMetadata().setResourceVersion(null);
    T updated = space.of(type).updateStatus(read);
    assertThat(hasCondition(updated, "StatusUpdate")).as(Json.text(updated)).isTrue();
    assertThat(updated.getMetadata().getGeneration())
        .isEqualTo(patched.getMetadata().getGeneration());
  }

  private static boolean hasCondition(HasMetadata object, String type) {
    for (JsonNode condition : tree(object).at("/status/conditions")) {
      if (condition.path("type").asString().equals(type)) {
        return true;
      }
    }
    return false;
  }

  private static JsonNode tree(HasMetadata object) {
    return Json.tree(Json.write(object));
  }
}
