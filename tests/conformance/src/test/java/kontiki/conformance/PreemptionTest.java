package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.List;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for scheduler preemption. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class PreemptionTest {
  /** PriorityClasses with values 1 to 4, private to this test. */
  private record Priorities(TestNamespace namespace) implements AutoCloseable {
    Priorities {
      for (int i = 1; i <= 4; i++) {
        namespace.create(
            PriorityClass.class,
            "metadata: {name: %s-%d}\nvalue: %d\n".formatted(namespace.name(), i, i));
      }
    }

    String of(int priority) {
      return "priorityClassName: %s-%d,".formatted(namespace.name(), priority);
    }

    @Override
    public void close() {
      for (int i = 1; i <= 4; i++) {
        namespace.of(PriorityClass.class).delete(namespace.name() + "-" + i, DeleteOptions.DEFAULT);
      }
    }
  }

  @Test
  @DisplayName("SchedulerPreemption validates basic preemption works")
  void preemptsLowestPriorityPod(TestNamespace namespace) {
    assertPreempts(namespace, "");
  }

  @Test
  @DisplayName("SchedulerPreemption validates lower priority pod preemption by critical pod")
  void criticalPodPreempts(TestNamespace namespace) {
    assertPreempts(namespace, "priorityClassName: system-cluster-critical,");
  }

  /** Asserts that a pod preempts only the pod with the lowest priority. */
  private static void assertPreempts(TestNamespace namespace, String criticalClass) {
    try (Priorities priorities = new Priorities(namespace);
        ExtendedResourceFixture offer = new ExtendedResourceFixture(namespace, 4)) {
      Pod low = offer.pod("low", 2, priorities.of(1));
      Pod middle = offer.pod("middle", 2, priorities.of(2));
      assertThat(List.of(namespace.awaitReady("low"), namespace.awaitReady("middle")))
          .allMatch(pod -> Pods.nodeName(pod).equals(offer.node()));
      var _ = offer.pod("high", 2, criticalClass.isEmpty() ? priorities.of(3) : criticalClass);
      assertThat(Pods.nodeName(namespace.awaitReady("high"))).isEqualTo(offer.node());
      assertThat(namespace.of(Pod.class).find(WorkloadFixtures.name(low))).isEmpty();
      assertThat(namespace.of(Pod.class).get(WorkloadFixtures.name(middle)))
          .satisfies(
              pod -> assertThat(WorkloadFixtures.uid(pod)).isEqualTo(WorkloadFixtures.uid(middle)))
          .satisfies(pod -> assertThat(Pods.isActive(pod)).isTrue());
    }
  }

  @Test
  @DisplayName(
      "SchedulerPreemption validates pod disruption condition is added to the preempted pod")
  void preemptedPodGetsDisruptionCondition(TestNamespace namespace) {
    try (Priorities priorities = new Priorities(namespace);
        ExtendedResourceFixture offer = new ExtendedResourceFixture(namespace, 1)) {
      Pod victim = offer.pod("victim", 1, priorities.of(1));
      assertThat(Pods.nodeName(namespace.awaitReady("victim"))).isEqualTo(offer.node());
      String finalizers = "{\"metadata\":{\"finalizers\":%s}}";
      setFinalizers(namespace, finalizers.formatted("[\"conformance/test\"]"));
      var _ = offer.pod("preemptor", 1, priorities.of(4));
      Pod preempted =
          namespace.await(Pod.class, "victim", "was marked for deletion", Pods::isTerminating);
      assertThat(WorkloadFixtures.uid(preempted)).isEqualTo(WorkloadFixtures.uid(victim));
      assertThat(Pods.condition(preempted, "DisruptionTarget"))
          .map(PodCondition::getReason)
          .contains("PreemptionByScheduler");
      setFinalizers(namespace, finalizers.formatted("null"));
      assertThat(Pods.nodeName(namespace.awaitReady("preemptor"))).isEqualTo(offer.node());
    }
  }

  private static void setFinalizers(TestNamespace namespace, String patch) {
    assertThat(WorkloadFixtures.patch(namespace, Pod.class, "victim", patch)).isNotNull();
  }

  @Test
  @DisplayName(
      "SchedulerPreemption PreemptionExecutionPath runs ReplicaSets to verify preemption running"
          + " path")
  void preemptsOnlyAsManyPodsAsNeeded(TestNamespace namespace) {
    try (Priorities priorities = new Priorities(namespace);
        ExtendedResourceFixture offer = new ExtendedResourceFixture(namespace, 1000)) {
      List<String> before =
          List.of(
              replicaSet(namespace, "one", offer.podSpec(200, priorities.of(1))),
              replicaSet(namespace, "two", offer.podSpec(300, priorities.of(2))),
              replicaSet(namespace, "three", offer.podSpec(450, priorities.of(3))));
      assertThat(replicaSet(namespace, "four", offer.podSpec(500, priorities.of(4)))).isNotEmpty();
      assertThat(awaitReplacement(namespace, "one", before.get(0))).isFalse();
      assertThat(awaitReplacement(namespace, "two", before.get(1))).isFalse();
      assertThat(WorkloadFixtures.awaitReady(namespace, "three", 1))
          .map(WorkloadFixtures::uid)
          .containsExactly(before.get(2));
    }
  }

  /** Waits for a pod's replacement in its ReplicaSet, and returns whether it is scheduled. */
  private static boolean awaitReplacement(TestNamespace namespace, String app, String uid) {
    List<Pod> pods =
        WorkloadFixtures.awaitAll(
            namespace,
            Pod.class,
            "app=" + app,
            "had a replacement",
            all -> all.size() == 1 && !WorkloadFixtures.uid(all.getFirst()).equals(uid));
    return !Pods.nodeName(pods.getFirst()).isEmpty();
  }

  /** Creates a ReplicaSet with one pod, and returns the pod's UID once it is ready. */
  private static String replicaSet(TestNamespace namespace, String app, String podSpec) {
    namespace.create(
        ReplicaSet.class,
        """
        metadata: {name: %1$s}
        spec: {replicas: 1, selector: {matchLabels: {app: %1$s}}, template: {
          metadata: {labels: {app: %1$s}}, spec: %2$s}}
        """
            .formatted(app, podSpec));
    return WorkloadFixtures.uid(WorkloadFixtures.awaitReady(namespace, app, 1).getFirst());
  }
}
