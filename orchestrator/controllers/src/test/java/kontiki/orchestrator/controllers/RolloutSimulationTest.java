package kontiki.orchestrator.controllers;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users see while they change a workload, and when its writes are refused. */
class RolloutSimulationTest {
  private static final String WORKLOAD =
      "'selector':{'matchLabels':{'app':'a'}},'template':{'metadata':{'labels':{'app':'a'}},'spec':{'containers':[{'name':'c','image':'one'}]}}";
  private static final Map<String, ?> NEW_TEMPLATE =
      Map.of(
          "spec",
          Map.of("template", Map.of("metadata", Map.of("labels", Map.of("version", "two")))));

  private final ControllerSimulation sim = new ControllerSimulation(12);

  @BeforeEach
  void addNode() {
    sim.addNode("n1");
    sim.settle(() -> true);
  }

  /** Ansible takes a Deployment for ready if it has all its pods, and none is unavailable. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'Recreate'}",
        "{'rollingUpdate':{'maxSurge':1,'maxUnavailable':0}}",
        "{'rollingUpdate':{'maxSurge':0,'maxUnavailable':1}}"
      })
  void brokenRolloutNeverLooksFinished(String strategy) {
    createDeployment("'strategy':" + strategy);
    sim.settle(() -> orZero(deployment().getAvailableReplicas()) == 1);
    sim.nodes.healthy(pod -> !pod.getMetadata().getLabels().containsKey("version"));
    long generation =
        sim.in(Deployment.class).mergePatch("web", NEW_TEMPLATE).getMetadata().getGeneration();
    sim.invariant(() -> {
      DeploymentStatus status = deployment();
      return status.getObservedGeneration() < generation
          || orZero(status.getAvailableReplicas()) == 0
          || orZero(status.getUnavailableReplicas()) > 0;
    });
    sim.run(3000);
    sim.settle(() -> orZero(deployment().getUpdatedReplicas()) == 1);
  }

  @Test
  void recreateDeploymentWithoutReadyPodsIsNotAvailable() {
    sim.nodes.healthy(_ -> false);
    createDeployment("'strategy':{'type':'Recreate'}");
    sim.settle(() -> orZero(deployment().getReplicas()) == 1);

    assertThat(reasons()).contains("MinimumReplicasUnavailable");
  }

  @Test
  void refusedReplicaSetShowsOnTheDeploymentAndContinuesWithTheQuota() {
    sim.create(ResourceQuota.class, "{'metadata':{'name':'quota'}}");
    forbid(path -> path.endsWith("/namespaces/default/replicasets"));
    createDeployment("'replicas':1");
    for (int i = 0; i < 20; i++) {
      sim.advance(Duration.ofSeconds(30));
      sim.settle(() -> true);
    }
    assertThat(reasons()).contains("ReplicaSetCreateError");
    assertThat(sim.events)
        .anyMatch(event -> event.startsWith("ReplicaSetCreateError: Failed to create"));
    assertThat(sim.events).noneMatch(event -> event.startsWith("ReconcileFailed"));

    forbid(_ -> false);
    sim.in(ResourceQuota.class).delete("quota", DeleteOptions.DEFAULT);
    sim.settle(() -> true);
    assertThat(sim.activePods()).as("pods, before any time has passed").hasSize(1);
  }

  @Test
  void refusedWriteWithoutReasonOfItsOwnShowsOnTheObject() {
    forbid(path -> path.endsWith("/namespaces/default/controllerrevisions"));
    sim.create(StatefulSet.class, "{'metadata':{'name':'db'},'spec':{%s}}".formatted(WORKLOAD));
    sim.settle(() -> true);

    assertThat(sim.events)
        .anyMatch(event -> event.startsWith("ReconcileFailed: The statefulset controller"));
  }

  @Test
  void failedDaemonPodsAreReplacedMoreAndMoreSlowly() {
    sim.nodes.exits(_ -> Optional.of(1));
    sim.create(DaemonSet.class, "{'metadata':{'name':'agent'},'spec':{%s}}".formatted(WORKLOAD));
    for (int second = 0; second < 60; second++) {
      sim.settle(() -> true);
      sim.advance(Duration.ofSeconds(1));
    }

    assertThat(sim.events)
        .filteredOn(event -> event.startsWith("FailedDaemonPod"))
        .hasSizeBetween(4, 7);
  }

  @ParameterizedTest
  @ValueSource(strings = {"schedule=0 4 * * *", "timeZone=America/Sao_Paulo"})
  void changedScheduleHasMissedNoRun(String change) {
    sim.create(
        CronJob.class,
        "{'metadata':{'name':'nightly'},'spec':{'schedule':'0 3 * *"
            + " *','jobTemplate':{'spec':{'template':{'spec':{'containers':[{'name':'c'}]}}}}}}");
    advance(Duration.ofHours(3));
    advance(Duration.ofHours(10));
    assertThat(jobs()).hasSize(1);

    String[] parts = change.split("=", 2);
    sim.in(CronJob.class).mergePatch("nightly", Map.of("spec", Map.of(parts[0], parts[1])));
    advance(Duration.ZERO);
    sim.in(CronJob.class)
        .mergePatch("nightly", Map.of("metadata", Map.of("labels", Map.of("edit", "later"))));
    advance(Duration.ofHours(14).plusMinutes(30));
    assertThat(jobs()).as("Jobs, after the time of the old schedule").hasSize(1);

    advance(Duration.ofHours(3));
    assertThat(jobs()).hasSize(2);
  }

  @Test
  void deletedBuiltInClassDoesNotReturnAsTheDefault() {
    Resource<StorageClass> classes = sim.client.resource(StorageClass.class);
    String annotation = "storageclass.kubernetes.io/is-default-class";
    assertThat(classes.get("standard").getMetadata().getAnnotations())
        .containsEntry(annotation, "true");

    classes.create(
        ControllerSimulation.read(
            StorageClass.class, "{'metadata':{'name':'replicated'},'provisioner':'a.io/b'}"));
    classes.delete("standard", DeleteOptions.DEFAULT);
    sim.settle(() -> classes.find("standard").isPresent());

    assertThat(classes.get("standard").getMetadata().getAnnotations())
        .containsEntry(annotation, "false");
  }

  private void advance(Duration time) {
    sim.advance(time);
    sim.settle(() -> true);
  }

  private void forbid(Predicate<String> paths) {
    sim.forbid(paths);
    sim.faults(false);
  }

  private List<Job> jobs() {
    return sim.in(Job.class).listAll(ListOptions.ALL).items();
  }

  private void createDeployment(String fields) {
    sim.create(
        Deployment.class,
        "{'metadata':{'name':'web'},'spec':{'progressDeadlineSeconds':600,%s,%s}}"
            .formatted(fields, WORKLOAD));
  }

  private DeploymentStatus deployment() {
    return Objects.requireNonNullElseGet(
        sim.in(Deployment.class).get("web").getStatus(), DeploymentStatus::new);
  }

  private List<String> reasons() {
    return deployment().getConditions().stream().map(DeploymentCondition::getReason).toList();
  }
}
