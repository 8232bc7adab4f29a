package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.List;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for scheduler preemption. */
@ExtendWith(OnCluster.class)
class PreemptionTest {
  /** PriorityClasses with values 1 to 4, private to this test. */
  private record Priorities(Space space) implements AutoCloseable {
    Priorities {
      for (int i = 1; i <= 4; i++) {
        var unused =
            space.create(
                PriorityClass.class,
                "metadata: {name: %s-%d}\nvalue: %d\n".formatted(space.name(), i, i));
      }
    }

    String of(int priority) {
      return "priorityClassName: %s-%d,".formatted(space.name(), priority);
    }

    @Override
    public void close() {
      for (int i = 1; i <= 4; i++) {
        space.of(PriorityClass.class).delete(space.name() + "-" + i, DeleteOptions.DEFAULT);
      }
    }
  }

  @Test
  @DisplayName("SchedulerPreemption validates basic preemption works")
  void theLeastImportantPodMakesRoom(Space space) {
    preempts(space, "");
  }

  @Test
  @DisplayName("SchedulerPreemption validates lower priority pod preemption by critical pod")
  void aCriticalPodGetsRoom(Space space) {
    preempts(space, "priorityClassName: system-cluster-critical,");
  }

  /** Asserts that a pod preempts only the pod with the lowest priority. */
  private static void preempts(Space space, String criticalClass) {
    try (Priorities priorities = new Priorities(space);
        NodeOffer offer = new NodeOffer(space, 4)) {
      Pod low = offer.pod("low", 2, priorities.of(1));
      Pod middle = offer.pod("middle", 2, priorities.of(2));
      assertThat(List.of(space.awaitReady("low"), space.awaitReady("middle")))
          .allMatch(pod -> Pods.nodeName(pod).equals(offer.node()));
      var unused = offer.pod("high", 2, criticalClass.isEmpty() ? priorities.of(3) : criticalClass);
      assertThat(Pods.nodeName(space.awaitReady("high"))).isEqualTo(offer.node());
      assertThat(space.of(Pod.class).find(Workloads.name(low))).isEmpty();
      assertThat(space.of(Pod.class).get(Workloads.name(middle)))
          .satisfies(pod -> assertThat(Workloads.uid(pod)).isEqualTo(Workloads.uid(middle)))
          .satisfies(pod -> assertThat(Pods.isActive(pod)).isTrue());
    }
  }

  @Test
  @DisplayName(
      "SchedulerPreemption validates pod disruption condition is added to the preempted pod")
  void thePodThatMadeRoomSaysSo(Space space) {
    try (Priorities priorities = new Priorities(space);
        NodeOffer offer = new NodeOffer(space, 1)) {
      Pod victim = offer.pod("victim", 1, priorities.of(1));
      assertThat(Pods.nodeName(space.awaitReady("victim"))).isEqualTo(offer.node());
      String finalizers = "{\"metadata\":{\"finalizers\":%s}}";
      setFinalizers(space, finalizers.formatted("[\"conformance/test\"]"));
      var unused = offer.pod("preemptor", 1, priorities.of(4));
      Pod preempted = space.await(Pod.class, "victim", "was to go", Pods::isTerminating);
      assertThat(Workloads.uid(preempted)).isEqualTo(Workloads.uid(victim));
      assertThat(Pods.condition(preempted, "DisruptionTarget"))
          .map(PodCondition::getReason)
          .contains("PreemptionByScheduler");
      setFinalizers(space, finalizers.formatted("null"));
      assertThat(Pods.nodeName(space.awaitReady("preemptor"))).isEqualTo(offer.node());
    }
  }

  private static void setFinalizers(Space space, String patch) {
    assertThat(Workloads.patch(space, Pod.class, "victim", patch)).isNotNull();
  }

  @Test
  @DisplayName(
      "SchedulerPreemption PreemptionExecutionPath runs ReplicaSets to verify preemption running"
          + " path")
  void onlyAsManyMakeRoomAsNeedBe(Space space) {
    try (Priorities priorities = new Priorities(space);
        NodeOffer offer = new NodeOffer(space, 1000)) {
      List<String> before =
          List.of(
              replicaSet(space, "one", offer.podSpec(200, priorities.of(1))),
              replicaSet(space, "two", offer.podSpec(300, priorities.of(2))),
              replicaSet(space, "three", offer.podSpec(450, priorities.of(3))));
      assertThat(replicaSet(space, "four", offer.podSpec(500, priorities.of(4)))).isNotEmpty();
      assertThat(awaitSuccessor(space, "one", before.get(0))).isFalse();
      assertThat(awaitSuccessor(space, "two", before.get(1))).isFalse();
      assertThat(Workloads.awaitReady(space, "three", 1))
          .map(Workloads::uid)
          .containsExactly(before.get(2));
    }
  }

  /** Waits for a pod's replacement in its ReplicaSet, and returns whether it is scheduled. */
  private static boolean awaitSuccessor(Space space, String app, String uid) {
    List<Pod> pods =
        Workloads.awaitAll(
            space,
            Pod.class,
            "app=" + app,
            "had a successor",
            all -> all.size() == 1 && !Workloads.uid(all.getFirst()).equals(uid));
    return !Pods.nodeName(pods.getFirst()).isEmpty();
  }

  /** Creates a ReplicaSet with one pod, and returns the pod's UID once it is ready. */
  private static String replicaSet(Space space, String app, String podSpec) {
    var unused =
        space.create(
            ReplicaSet.class,
            """
            metadata: {name: %1$s}
            spec: {replicas: 1, selector: {matchLabels: {app: %1$s}}, template: {
              metadata: {labels: {app: %1$s}}, spec: %2$s}}
            """
                .formatted(app, podSpec));
    return Workloads.uid(Workloads.awaitReady(space, app, 1).getFirst());
  }
}
