package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests StatefulSets with all controllers running: ordering at each step, and convergence at the
 * end.
 */
@Tag("long")
class StatefulSetSimulationTest {
  private final Set<String> seen = new HashSet<>();

  private static StatefulSet set(int replicas, String management) {
    return new StatefulSetBuilder()
        .withNewMetadata()
        .withName("web")
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .withReplicas(replicas)
        .withServiceName("peers")
        .withPodManagementPolicy(management)
        .withNewSelector()
        .addToMatchLabels("app", "web")
        .endSelector()
        .withTemplate(WorkloadFixtures.template("web", "one"))
        .endSpec()
        .build();
  }

  private static StatefulSet withClaims(int replicas, String whenScaled, String whenDeleted) {
    return new StatefulSetBuilder(set(replicas, "OrderedReady"))
        .editSpec()
        .withVolumeClaimTemplates(
            new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName("data")
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .endSpec()
                .build())
        .withNewPersistentVolumeClaimRetentionPolicy()
        .withWhenScaled(whenScaled)
        .withWhenDeleted(whenDeleted)
        .endPersistentVolumeClaimRetentionPolicy()
        .endSpec()
        .build();
  }

  private static ControllerSimulation simulation(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.addNode("n1");
    return sim;
  }

  private static Resource<StatefulSet> sets(ControllerSimulation sim) {
    return sim.client.resource(StatefulSet.class).inNamespace("default");
  }

  private static Resource<PersistentVolumeClaim> claims(ControllerSimulation sim) {
    return sim.client.resource(PersistentVolumeClaim.class).inNamespace("default");
  }

  private static int ordinal(Pod pod) {
    return Integer.parseInt(pod.getMetadata().getName().substring("web-".length()));
  }

  private static Map<Integer, Pod> pods(ControllerSimulation sim) {
    Map<Integer, Pod> out = new TreeMap<>();
    sim.pods().listAll(ListOptions.ALL).items().forEach(pod -> out.put(ordinal(pod), pod));
    return out;
  }

  private static Map<Integer, String> images(ControllerSimulation sim) {
    Map<Integer, String> out = new TreeMap<>();
    pods(sim).forEach((n, pod) -> out.put(n, pod.getSpec().getContainers().get(0).getImage()));
    return out;
  }

  private static long readyCount(ControllerSimulation sim) {
    return sim.activePods().stream().filter(Pods::isReady).count();
  }

  private static Set<String> claimNames(ControllerSimulation sim) {
    return claims(sim).listAll(ListOptions.ALL).items().stream()
        .map(claim -> claim.getMetadata().getName())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void change(ControllerSimulation sim, PodTemplateSpec template) {
    sets(sim)
        .update(
            new StatefulSetBuilder(sets(sim).get("web"))
                .editSpec()
                .withTemplate(template)
                .endSpec()
                .build());
  }

  private static void patch(ControllerSimulation sim, Map<String, Object> spec) {
    sets(sim).mergePatch("web", Map.of("spec", spec));
  }

  private static Map<String, Object> rolling(String field, int value) {
    Map<String, Object> rolling = Map.of(field, value);
    return Map.of("updateStrategy", Map.of("type", "RollingUpdate", "rollingUpdate", rolling));
  }

  /** Runs the simulation for a while with faults enabled. */
  private static void runWithFaults(ControllerSimulation sim, int steps) {
    sim.faults(true);
    sim.run(steps);
    sim.faults(false);
  }

  /** Returns the condition that {@code kubectl rollout status} waits for. */
  private static boolean rolledOut(ControllerSimulation sim) {
    StatefulSet now = sets(sim).get("web");
    StatefulSetStatus status = now.getStatus();
    return status != null
        && now.getMetadata().getGeneration().equals(status.getObservedGeneration())
        && status.getReadyReplicas().equals(now.getSpec().getReplicas())
        && status.getAvailableReplicas().equals(now.getSpec().getReplicas())
        && status.getUpdateRevision().equals(status.getCurrentRevision());
  }

  /**
   * Returns whether each pod added since the last check was created after all lower ordinals were
   * ready.
   */
  private boolean createdInOrder(ControllerSimulation sim) {
    Map<Integer, Pod> pods = pods(sim);
    boolean good = true;
    for (var entry : pods.entrySet()) {
      if (seen.add(entry.getValue().getMetadata().getUid())) {
        for (int below = 0; below < entry.getKey(); below++) {
          good &= pods.containsKey(below) && Pods.isReady(pods.get(below));
        }
      }
    }
    return good;
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void startsAndStopsPodsInOrder(long seed) {
    ControllerSimulation sim = simulation(seed);
    sim.addNode("n2");
    sim.invariant(() -> createdInOrder(sim) && pods(sim).size() <= 4);
    sets(sim).create(set(4, "OrderedReady"));
    runWithFaults(sim, 1500);
    sim.settle(() -> rolledOut(sim) && readyCount(sim) == 4);
    Pod last = sim.pods().get("web-3");
    assertThat(last.getSpec().getHostname()).isEqualTo("web-3");
    assertThat(last.getSpec().getSubdomain()).isEqualTo("peers");
    assertThat(last.getMetadata().getLabels())
        .containsEntry("statefulset.kubernetes.io/pod-name", "web-3")
        .containsEntry("apps.kubernetes.io/pod-index", "3")
        .containsEntry(
            "controller-revision-hash", sets(sim).get("web").getStatus().getCurrentRevision());
    // Highest ordinal first, and each pod only after the previous one is gone.
    sim.invariant(() -> {
      List<Integer> active = sim.activePods().stream().map(p -> ordinal(p)).sorted().toList();
      return active.equals(List.of(0, 1, 2, 3).subList(0, active.size()))
          && pods(sim).size() - active.size() <= 1;
    });
    patch(sim, Map.of("replicas", 1));
    runWithFaults(sim, 1000);
    sim.settle(() -> pods(sim).keySet().equals(Set.of(0)) && rolledOut(sim));
  }

  @Test
  void waitsForUnreadyPod() {
    ControllerSimulation sim = simulation(11);
    sim.nodes.healthy(pod -> ordinal(pod) != 1);
    sets(sim).create(set(3, "OrderedReady"));
    sim.settle(() -> pods(sim).size() == 2);
    sim.settle(() -> true);
    assertThat(pods(sim)).containsOnlyKeys(0, 1);
    sim.nodes.healthy(pod -> true);
    sim.settle(() -> rolledOut(sim));
    sim.nodes.healthy(pod -> ordinal(pod) != 0);
    sim.settle(() -> sets(sim).get("web").getStatus().getReadyReplicas() == 2);
    patch(sim, Map.of("replicas", 1));
    sim.settle(() -> true);
    assertThat(pods(sim)).containsOnlyKeys(0, 1, 2);
    sim.nodes.healthy(pod -> true);
    sim.settle(() -> pods(sim).size() == 1);
    assertThat(sim.events)
        .contains("SuccessfulCreate: Create Pod web-0 in StatefulSet web successful")
        .contains("SuccessfulDelete: Delete Pod web-2 in StatefulSet web successful");
  }

  @Test
  void parallelPolicyStartsAllPodsFromStartOrdinal() {
    ControllerSimulation sim = simulation(12);
    sim.nodes.healthy(pod -> false);
    sets(sim).create(set(3, "Parallel"));
    patch(sim, Map.of("ordinals", Map.of("start", 5)));
    sim.settle(() -> pods(sim).keySet().equals(Set.of(5, 6, 7)));
    patch(sim, Map.of("replicas", 0));
    sim.settle(() -> pods(sim).isEmpty());
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {21, 22, 23, 24, 25, 26, 201, 202})
  void updatesInReverseOrderAndRollsBack(long seed) {
    ControllerSimulation sim = simulation(seed);
    sim.addNode("n2");
    sets(sim).create(set(4, seed % 2 == 0 ? "OrderedReady" : "Parallel"));
    int most = seed % 3 == 0 ? 2 : 1;
    patch(sim, rolling("maxUnavailable", most));
    sim.settle(() -> rolledOut(sim));
    sim.invariant(() -> readyCount(sim) >= 4 - most);
    change(sim, WorkloadFixtures.template("web", "two"));
    runWithFaults(sim, 1500);
    sim.settle(() -> rolledOut(sim) && Set.copyOf(images(sim).values()).equals(Set.of("two")));
    List<ControllerRevision> history =
        sim.client.resource(ControllerRevision.class).listAll(ListOptions.ALL).items();
    assertThat(history)
        .extracting(ControllerRevision::getRevision)
        .containsExactlyInAnyOrder(1L, 2L);
    ControllerRevision first =
        history.stream().filter(revision -> revision.getRevision() == 1).findFirst().orElseThrow();
    change(sim, ControllerRevisions.template(first));
    sim.settle(() -> rolledOut(sim) && Set.copyOf(images(sim).values()).equals(Set.of("one")));
    assertThat(sets(sim).get("web").getStatus().getCurrentRevision())
        .isEqualTo(first.getMetadata().getName());
    assertThat(sim.client.resource(ControllerRevision.class).listAll(ListOptions.ALL).items())
        .extracting(ControllerRevision::getRevision)
        .containsExactlyInAnyOrder(2L, 3L);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {31, 32, 33, 34})
  void keepsPodsBelowPartitionAtCurrentRevision(long seed) {
    ControllerSimulation sim = simulation(seed);
    sets(sim).create(set(4, "OrderedReady"));
    patch(sim, rolling("partition", 2));
    sim.settle(() -> rolledOut(sim));
    change(sim, WorkloadFixtures.template("web", "two"));
    Map<Integer, String> canary = Map.of(0, "one", 1, "one", 2, "two", 3, "two");
    sim.settle(() -> images(sim).equals(canary) && readyCount(sim) == 4);
    for (int victim = 0; victim < 4; victim++) {
      String uid = sim.pods().get("web-" + victim).getMetadata().getUid();
      sim.pods().delete("web-" + victim, DeleteOptions.DEFAULT);
      runWithFaults(sim, 300);
      sim.settle(() -> readyCount(sim) == 4 && images(sim).equals(canary));
      assertThat(sim.pods().get("web-" + victim).getMetadata().getUid()).isNotEqualTo(uid);
    }
    sim.settle(() -> sets(sim).get("web").getStatus().getUpdatedReplicas() == 2);
    StatefulSetStatus status = sets(sim).get("web").getStatus();
    assertThat(status.getCurrentReplicas()).isEqualTo(2);
    assertThat(status.getCurrentRevision()).isNotEqualTo(status.getUpdateRevision());
    patch(sim, rolling("partition", 0));
    sim.settle(() -> rolledOut(sim) && !images(sim).containsValue("one"));
  }

  @Test
  void onDeleteUpdatesOnlyDeletedPods() {
    ControllerSimulation sim = simulation(41);
    sets(sim).create(set(2, "OrderedReady"));
    patch(sim, Map.of("updateStrategy", Map.of("type", "OnDelete")));
    sim.settle(() -> readyCount(sim) == 2);
    change(sim, WorkloadFixtures.template("web", "two"));
    sim.settle(() -> sets(sim).get("web").getStatus().getUpdatedReplicas() == 0);
    assertThat(images(sim)).isEqualTo(Map.of(0, "one", 1, "one"));
    sim.pods().delete("web-0", DeleteOptions.DEFAULT);
    sim.settle(() -> readyCount(sim) == 2 && images(sim).equals(Map.of(0, "two", 1, "one")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Failed", "Succeeded"})
  void replacesFinishedPods(String phase) {
    ControllerSimulation sim = simulation(42);
    sets(sim).create(set(3, "OrderedReady"));
    sim.settle(() -> rolledOut(sim));
    String uid = sim.pods().get("web-1").getMetadata().getUid();
    sim.pods()
        .mergePatchStatus("web-1", Map.of("status", Map.of("phase", phase, "reason", "Evicted")));
    sim.settle(() -> readyCount(sim) == 3 && rolledOut(sim));
    assertThat(sim.pods().get("web-1").getMetadata().getUid()).isNotEqualTo(uid);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {51, 52, 53, 54, 1020})
  void createsPvcPerPodAndDeletesItOnScaleDown(long seed) {
    ControllerSimulation sim = simulation(seed);
    sim.invariant(() ->
        pods(sim).values().stream()
            .filter(pod -> !Pods.isTerminating(pod))
            .allMatch(pod -> claimNames(sim).contains("data-" + pod.getMetadata().getName())));
    sets(sim).create(withClaims(3, "Delete", "Retain"));
    runWithFaults(sim, 800);
    sim.settle(() -> rolledOut(sim));
    assertThat(claimNames(sim)).containsExactly("data-web-0", "data-web-1", "data-web-2");
    assertThat(sim.pods().get("web-2").getSpec().getVolumes())
        .anyMatch(v -> "data-web-2".equals(v.getPersistentVolumeClaim().getClaimName()));
    String uid = claims(sim).get("data-web-1").getMetadata().getUid();
    patch(sim, Map.of("replicas", 1));
    runWithFaults(sim, (int) seed * 3);
    patch(sim, Map.of("replicas", 2));
    sim.settle(() -> rolledOut(sim) && claimNames(sim).size() == 2);
    patch(sim, Map.of("replicas", 1));
    sim.settle(() -> claimNames(sim).equals(Set.of("data-web-0")));
    patch(sim, Map.of("replicas", 2));
    sim.settle(() -> rolledOut(sim));
    assertThat(claims(sim).get("data-web-1").getMetadata().getUid()).isNotEqualTo(uid);
    sets(sim).delete("web", DeleteOptions.DEFAULT);
    sim.settle(() -> pods(sim).isEmpty());
    assertThat(claimNames(sim)).containsExactly("data-web-0", "data-web-1");
  }

  @Test
  void deletesPvcsWithSetPerRetentionPolicy() {
    ControllerSimulation sim = simulation(61);
    sets(sim).create(withClaims(3, "Retain", "Delete"));
    sim.settle(() -> rolledOut(sim));
    patch(sim, Map.of("replicas", 1));
    sim.settle(() -> rolledOut(sim) && pods(sim).size() == 1);
    assertThat(claimNames(sim)).hasSize(3);
    sets(sim).delete("web", DeleteOptions.DEFAULT);
    sim.settle(() -> pods(sim).isEmpty() && claimNames(sim).isEmpty());
  }

  @Test
  void adoptsOrphanedPodsAndRevisions() {
    ControllerSimulation sim = simulation(71);
    sets(sim).create(set(2, "OrderedReady"));
    sim.settle(() -> rolledOut(sim));
    change(sim, WorkloadFixtures.template("web", "two"));
    sim.settle(() -> rolledOut(sim) && !images(sim).containsValue("one"));
    Set<String> uids = uids(sim);
    sets(sim).delete("web", DeleteOptions.DEFAULT.propagating("Orphan"));
    sim.settle(() -> sets(sim).find("web").isEmpty());
    StatefulSet same = set(2, "OrderedReady");
    same.getSpec().setTemplate(WorkloadFixtures.template("web", "two"));
    sets(sim).create(same);
    sim.settle(() -> rolledOut(sim));
    assertThat(uids(sim)).isEqualTo(uids);
    String owner = sets(sim).get("web").getMetadata().getUid();
    assertThat(sim.client.resource(ControllerRevision.class).listAll(ListOptions.ALL).items())
        .hasSize(2)
        .allMatch(r -> r.getMetadata().getOwnerReferences().get(0).getUid().equals(owner));
  }

  @Test
  void replacesFinishedOrphan() {
    ControllerSimulation sim = simulation(72);
    sets(sim).create(set(2, "OrderedReady"));
    sim.settle(() -> rolledOut(sim));
    Set<String> uids = uids(sim);
    sets(sim).delete("web", DeleteOptions.DEFAULT.propagating("Orphan"));
    sim.settle(() -> sets(sim).find("web").isEmpty());
    sim.pods().mergePatchStatus("web-1", Map.of("status", Map.of("phase", "Failed")));
    sets(sim).create(set(2, "OrderedReady"));
    sim.settle(() -> rolledOut(sim));
    assertThat(uids(sim)).hasSize(2).isNotEqualTo(uids).containsAnyElementsOf(uids);
  }

  private static Set<String> uids(ControllerSimulation sim) {
    return sim.activePods().stream()
        .map(pod -> pod.getMetadata().getUid())
        .collect(Collectors.toSet());
  }

  /** {@code kubectl rollout history} reads the change cause from these annotations. */
  @Test
  void revisionKeepsAnnotationsFromItsCreation() {
    ControllerSimulation sim = simulation(7);
    Map<String, String> cause = Map.of("kubernetes.io/change-cause", "because");
    StatefulSet set = set(1, "OrderedReady");
    set.getMetadata().setAnnotations(cause);
    sets(sim).create(set);
    sim.settle(() -> rolledOut(sim));
    assertThat(sim.client.resource(ControllerRevision.class).listAll(ListOptions.ALL).items())
        .extracting(revision -> revision.getMetadata().getAnnotations())
        .containsExactly(cause);
  }
}
