package kontiki.conformance;

import static kontiki.conformance.WorkloadFixtures.IDLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Owners;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for the garbage collector. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class GarbageCollectionTest {
  private static final int PODS = 10;

  @Test
  @DisplayName("Garbage collector should delete pods created by rc when not orphaning")
  void deletesPodsWithTheirController(TestNamespace space) {
    createController(space, "web", 2);
    WorkloadFixtures.awaitReady(space, "web", 2);
    delete(space, ReplicationController.class, "Background");
    space.awaitDeleted(ReplicationController.class, "web");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  @Test
  @DisplayName("Garbage collector should orphan pods created by rc if delete options say so")
  void keepsOrphanedPods(TestNamespace space) {
    createController(space, "web", PODS);
    List<Pod> pods = WorkloadFixtures.awaitReady(space, "web", PODS);
    delete(space, ReplicationController.class, "Orphan");
    space.awaitDeleted(ReplicationController.class, "web");
    assertThat(WorkloadFixtures.all(space, Pod.class, "app=web"))
        .hasSameSizeAs(pods)
        .allMatch(pod -> owners(pod).isEmpty())
        .map(WorkloadFixtures::uid)
        .isEqualTo(pods.stream().map(WorkloadFixtures::uid).toList());
  }

  @Test
  @DisplayName(
      "Garbage collector should keep the rc around until all its pods are deleted if the"
          + " deleteOptions says so")
  void foregroundDeletionRemovesOwnerLast(TestNamespace space) {
    createController(space, "web", PODS);
    WorkloadFixtures.awaitReady(space, "web", PODS);
    delete(space, ReplicationController.class, "Foreground");
    assertThat(space.of(ReplicationController.class).get("web").getMetadata())
        .satisfies(meta -> assertThat(meta.getDeletionTimestamp()).isNotNull())
        .satisfies(meta -> assertThat(meta.getFinalizers()).contains("foregroundDeletion"));
    space.awaitDeleted(ReplicationController.class, "web");
    assertThat(WorkloadFixtures.all(space, Pod.class, "app=web")).isEmpty();
  }

  @Test
  @DisplayName(
      "Garbage collector should not delete dependents that have both valid owner and owner that's"
          + " waiting for dependents to be deleted")
  void keepsPodWithSecondOwner(TestNamespace space) {
    createController(space, "web", 4);
    List<Pod> pods = WorkloadFixtures.awaitReady(space, "web", 4);
    createController(space, "heir", 0);
    OwnerReference heir = Owners.controller(space.of(ReplicationController.class).get("heir"));
    heir.setController(false);
    List<Pod> shared = pods.subList(0, 2);
    for (Pod pod : shared) {
      List<OwnerReference> both = List.of(owners(pod).getFirst(), heir);
      addOwner(space, WorkloadFixtures.name(pod), both);
    }
    delete(space, ReplicationController.class, "Foreground");
    space.awaitDeleted(ReplicationController.class, "web");
    assertThat(WorkloadFixtures.all(space, Pod.class, "app=web"))
        .allMatch(pod -> pod.getMetadata().getDeletionTimestamp() == null)
        .allMatch(pod ->
            owners(pod).stream().map(OwnerReference::getName).toList().equals(List.of("heir")))
        .map(WorkloadFixtures::uid)
        .isEqualTo(shared.stream().map(WorkloadFixtures::uid).toList());
  }

  @Test
  @DisplayName("Garbage collector should not be blocked by dependency circle")
  void deletesOwnershipCycle(TestNamespace space) {
    List<Pod> pods =
        List.of(
            WorkloadFixtures.idlePod(space, "one", "ring", ""),
            WorkloadFixtures.idlePod(space, "two", "ring", ""),
            WorkloadFixtures.idlePod(space, "three", "ring", ""));
    for (int i = 0; i < pods.size(); i++) {
      OwnerReference next = Owners.controller(pods.get((i + 1) % pods.size()));
      addOwner(space, WorkloadFixtures.name(pods.get(i)), List.of(next));
    }
    space.of(Pod.class).delete("one", DeleteOptions.DEFAULT.propagating("Foreground"));
    WorkloadFixtures.awaitNone(space, Pod.class, "app=ring");
  }

  @Test
  @DisplayName("Garbage collector should delete RS created by deployment when not orphaning")
  void deletesReplicaSetWithItsDeployment(TestNamespace space) {
    createDeployment(space);
    delete(space, Deployment.class, "Background");
    WorkloadFixtures.awaitNone(space, ReplicaSet.class, "app=web");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  @Test
  @DisplayName(
      "Garbage collector should orphan RS created by deployment when"
          + " deleteOptions.PropagationPolicy is Orphan")
  void keepsOrphanedReplicaSet(TestNamespace space) {
    createDeployment(space);
    delete(space, Deployment.class, "Orphan");
    space.awaitDeleted(Deployment.class, "web");
    ReplicaSet left = WorkloadFixtures.all(space, ReplicaSet.class, "app=web").getFirst();
    assertThat(owners(left)).isEmpty();
    assertThat(WorkloadFixtures.awaitReady(space, "web", 2))
        .allMatch(pod -> Owners.isControlledBy(pod, left));
  }

  private static void createDeployment(TestNamespace space) {
    space.create(
        Deployment.class,
        "metadata: {name: web}\n" + WorkloadFixtures.spec("web", IDLE, "replicas: 2"));
    WorkloadFixtures.awaitReady(space, "web", 2);
  }

  private static void createController(TestNamespace space, String name, int replicas) {
    space.create(
        ReplicationController.class,
        "metadata: {name: %1$s}\nspec: {replicas: %2$d, selector: {app: %1$s}, template: %3$s}\n"
            .formatted(name, replicas, WorkloadFixtures.template(name, IDLE)));
  }

  private static void addOwner(TestNamespace space, String pod, List<OwnerReference> owners) {
    Map<String, Object> patch = Map.of("metadata", Map.of("ownerReferences", owners));
    assertThat(space.of(Pod.class).mergePatch(pod, patch)).isNotNull();
  }

  private static List<OwnerReference> owners(HasMetadata object) {
    return object.getMetadata().getOwnerReferences();
  }

  private static <T extends HasMetadata> void delete(
      TestNamespace space, Class<T> type, String policy) {
    space.of(type).delete("web", DeleteOptions.DEFAULT.propagating(policy));
  }
}
