package kontiki.node.host.conformance;

import static kontiki.node.host.conformance.Workloads.IDLE;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/**
 * Conformance tests for the scale and status subresources of workloads, while controllers also
 * write them.
 */
@ExtendWith(OnCluster.class)
class SubresourcesTest {
  private static final String RC =
      "metadata: {name: web}\nspec: {replicas: 1, selector: {app: web}, template: %s}\n"
          .formatted(Workloads.template("web", IDLE));

  @Test
  @DisplayName("Deployment Deployment should have a working scale subresource")
  void aDeploymentScales(Space space) {
    create(space, Deployment.class, "replicas: 1");
    scales(space, Deployment.class);
    patchesScale(space, Deployment.class);
  }

  @Test
  @DisplayName("ReplicaSet Replicaset should have a working scale subresource")
  void aReplicaSetScales(Space space) {
    create(space, ReplicaSet.class, "replicas: 1");
    scales(space, ReplicaSet.class);
    patchesScale(space, ReplicaSet.class);
  }

  @Test
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality should have a working scale subresource")
  void aStatefulSetScales(Space space) {
    create(space, StatefulSet.class, "serviceName: web, replicas: 1");
    scales(space, StatefulSet.class);
    patchesScale(space, StatefulSet.class);
  }

  @Test
  @DisplayName("ReplicationController should get and update a ReplicationController scale")
  void aReplicationControllerScales(Space space) {
    var unused = space.create(ReplicationController.class, RC);
    scales(space, ReplicationController.class);
  }

  @Test
  @DisplayName("Deployment should validate Deployment Status endpoints")
  void aDeploymentHasAStatus(Space space) {
    create(space, Deployment.class, "replicas: 1");
    Workloads.awaitReady(space, "web", 1);
    takesConditions(space, Deployment.class);
  }

  @Test
  @DisplayName("ReplicaSet should validate Replicaset Status endpoints")
  void aReplicaSetHasAStatus(Space space) {
    create(space, ReplicaSet.class, "replicas: 1");
    Workloads.awaitReady(space, "web", 1);
    takesConditions(space, ReplicaSet.class);
  }

  @Test
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality should validate Statefulset Status endpoints")
  void aStatefulSetHasAStatus(Space space) {
    create(space, StatefulSet.class, "serviceName: web, replicas: 1");
    Workloads.awaitReady(space, "web", 1);
    takesConditions(space, StatefulSet.class);
  }

  @Test
  @DisplayName("Daemon set should verify changes to a daemon set status")
  void aDaemonSetHasAStatus(Space space) {
    create(space, DaemonSet.class, "");
    var unused =
        Workloads.awaitAll(
            space, Pod.class, "app=web", "were on both nodes", pods -> pods.size() >= 2);
    takesConditions(space, DaemonSet.class);
  }

  @Test
  @DisplayName("Job should apply changes to a job status")
  void aJobHasAStatus(Space space) {
    var unused =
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
    Workloads.awaitReady(space, "web", 1);
    takesConditions(space, Job.class);
  }

  private static <T extends HasMetadata> void create(Space space, Class<T> type, String more) {
    var unused = space.create(type, "metadata: {name: web}\n" + Workloads.spec("web", IDLE, more));
  }

  private static <T extends HasMetadata> void scales(Space space, Class<T> type) {
    Workloads.awaitReady(space, "web", 1);
    Scale scale = Workloads.scale(space, type, "web");
    assertThat(scale.getSpec().getReplicas()).isEqualTo(1);
    assertThat(scale.getStatus().getSelector()).isEqualTo("app=web");
    scale.getMetadata().setResourceVersion(null);
    scale.getSpec().setReplicas(2);
    byte[] answer = space.of(type).subresource("PUT", "web", "scale", scale);
    assertThat(Json.read(answer, Scale.class).getSpec().getReplicas()).isEqualTo(2);
    Workloads.awaitReady(space, "web", 2);
  }

  private static <T extends HasMetadata> void patchesScale(Space space, Class<T> type) {
    assertThat(Workloads.patch(space, type, "web", "{\"spec\":{\"replicas\":4}}", "scale"))
        .isNotNull();
    assertThat(Workloads.scale(space, type, "web").getSpec().getReplicas()).isEqualTo(4);
    assertThat(tree(space.of(type).get("web")).at("/spec/replicas").asInt()).isEqualTo(4);
    Workloads.awaitReady(space, "web", 4);
  }

  /** Asserts that a client's status update is stored and changes no other part of the object. */
  private static <T extends HasMetadata> void takesConditions(Space space, Class<T> type) {
    String condition =
        """
        {"metadata": {"annotations": {"written": "%1$s"}}, "status": {"conditions":
          [{"type": "%1$s", "status": "True", "reason": "Test", "message": "by a test"}]}}
        """;
    T patched = Workloads.patch(space, type, "web", condition.formatted("StatusPatched"), "status");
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
