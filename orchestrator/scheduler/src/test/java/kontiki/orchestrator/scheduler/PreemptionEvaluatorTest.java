package kontiki.orchestrator.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PdbInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.junit.jupiter.api.Test;

/** Victim selection. Every node has one CPU. */
class PreemptionEvaluatorTest {
  private final List<NodeInfo> nodes = new ArrayList<>();
  private final List<PdbInfo> budgets = new ArrayList<>();
  private final List<ClusterSnapshot.Nomination> nominations = new ArrayList<>();

  private void node(String name, Pod... pods) {
    nodes.add(
        NodeInfo.of(
            new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("kubernetes.io/hostname", name)
                .endMetadata()
                .withNewStatus()
                .addToAllocatable("cpu", new Quantity("1"))
                .addToAllocatable("pods", new Quantity("10"))
                .endStatus()
                .build(),
            Stream.of(pods).map(PodInfo::of).toList()));
  }

  private static PodBuilder pod(String name, int priority, String cpu) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("default")
        .withUid(name)
        .addToLabels("name", name)
        .addToLabels("app", name.replaceAll("\\d", ""))
        .endMetadata()
        .withNewSpec()
        .withPriority(priority)
        .addNewContainer()
        .withName("c")
        .withNewResources()
        .addToRequests("cpu", new Quantity(cpu))
        .endResources()
        .endContainer()
        .endSpec();
  }

  private static Pod since(Pod pod, String time) {
    return new PodBuilder(pod).withNewStatus().withStartTime(time).endStatus().build();
  }

  private ScheduleResult decide(Pod pod) {
    return new SchedulingAlgorithm()
        .decide(
            PodInfo.of(pod),
            new ClusterSnapshot(
                nodes,
                Map.of(),
                one -> Optional.empty(),
                budgets,
                nominations,
                ClusterSnapshot.StorageLister.NONE),
            new Random(3));
  }

  /** Returns the selected node and its victims. */
  private String preempted(Pod pod) {
    ScheduleResult.Preempting plan = (ScheduleResult.Preempting) decide(pod);
    return plan.node() + plan.victims().stream().map(one -> " " + one.uid()).sorted().toList();
  }

  private String rejection(Pod pod) {
    return ((ScheduleResult.Unschedulable) decide(pod)).message();
  }

  @Test
  void preemptsOnlyNecessaryPods() {
    node("a", pod("large", 0, "600m").build(), pod("small", 0, "200m").build());
    assertThat(preempted(pod("p", 10, "500m").build())).isEqualTo("a[ large]");
    assertThat(preempted(pod("p", 10, "300m").build())).isEqualTo("a[ small]");
    assertThat(preempted(pod("p", 10, "900m").build())).isEqualTo("a[ large,  small]");
  }

  @Test
  void preemptsLowestPriorityPods() {
    node("a", pod("high", 8, "1").build());
    node("b", pod("low", 2, "1").build());
    node("c", pod("middle", 5, "1").build());
    assertThat(preempted(pod("p", 10, "1").build())).isEqualTo("b[ low]");
    assertThat(preempted(pod("p", 3, "1").build())).isEqualTo("b[ low]");
    assertThat(rejection(pod("p", 2, "1").build()))
        .isEqualTo(
            "0/3 nodes are available: 3 Insufficient cpu. preemption: 0/3 nodes are available:"
                + " 3 No preemption victims found for incoming pod.");
  }

  @Test
  void preemptsNewestPodsOfEqualPriority() {
    node("a", since(pod("old", 0, "1").build(), "2026-01-01T00:00:00Z"));
    node("b", since(pod("young", 0, "1").build(), "2026-01-02T00:00:00Z"));
    assertThat(preempted(pod("p", 1, "1").build())).isEqualTo("b[ young]");
  }

  @Test
  void avoidsPdbViolationsIfPossible() {
    node("a", pod("guarded", 0, "1").build());
    node("b", pod("free", 5, "1").build());
    budgets.add(
        new PdbInfo(
            "default",
            new LabelSelectorBuilder().addToMatchLabels("name", "guarded").build(),
            0,
            Set.of()));
    assertThat(preempted(pod("p", 10, "1").build())).isEqualTo("b[ free]");
    assertThat(preempted(pod("p", 3, "1").build())).isEqualTo("a[ guarded]");
  }

  @Test
  void preemptsUpToDisruptionsAllowed() {
    node("a", pod("web1", 0, "500m").build(), pod("web2", 0, "500m").build());
    node("b", pod("other", 5, "1").build());
    var web = new LabelSelectorBuilder().addToMatchLabels("app", "web");
    budgets.add(new PdbInfo("default", web.build(), 1, Set.of()));
    assertThat(preempted(pod("p", 10, "500m").build())).startsWith("a[ web");
    assertThat(preempted(pod("p", 10, "1").build())).isEqualTo("b[ other]");
  }

  @Test
  void skipsUnresolvableNodes() {
    node("a", pod("low", 0, "1").build());
    assertThat(rejection(pod("p", 9, "2").build()))
        .isEqualTo(
            "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available:"
                + " 1 Preemption is not helpful for scheduling.");
  }

  @Test
  void respectsPreemptionPolicyNever() {
    node("a", pod("low", 0, "1").build());
    assertThat(
            rejection(pod("p", 9, "1").editSpec().withPreemptionPolicy("Never").endSpec().build()))
        .endsWith("preemption: not eligible due to preemptionPolicy=Never.");
  }

  @Test
  void preemptsPodThatConflictsByAntiAffinity() {
    Pod loner =
        pod("loner", 0, "100m")
            .editSpec()
            .withNewAffinity()
            .withNewPodAntiAffinity()
            .addNewRequiredDuringSchedulingIgnoredDuringExecution()
            .withTopologyKey("kubernetes.io/hostname")
            .withLabelSelector(new LabelSelectorBuilder().addToMatchLabels("name", "p").build())
            .endRequiredDuringSchedulingIgnoredDuringExecution()
            .endPodAntiAffinity()
            .endAffinity()
            .endSpec()
            .build();
    node("a", pod("friend", 0, "100m").build(), loner);
    assertThat(preempted(pod("p", 9, "100m").build())).isEqualTo("a[ loner]");
  }

  @Test
  void nominationBlocksOnlyPodsWithoutHigherPriority() {
    node("a");
    PodInfo waiting = PodInfo.of(pod("waiting", 5, "1").build());
    nominations.add(new ClusterSnapshot.Nomination(waiting, "a"));
    assertThat(rejection(pod("p", 4, "1").build())).startsWith("0/1 nodes are available: 1 Insuff");
    assertThat(decide(waiting.pod())).isEqualTo(new ScheduleResult.Scheduled("a", 1));
    assertThat(decide(pod("p", 6, "1").build())).isEqualTo(new ScheduleResult.Scheduled("a", 1));
  }

  @Test
  void doesNotPreemptAgainWhileVictimsTerminate() {
    Pod leaving =
        pod("leaving", 0, "1")
            .editMetadata()
            .withDeletionTimestamp("2026-01-01T00:00:00Z")
            .endMetadata()
            .build();
    node("a", leaving);
    node("b", pod("low", 0, "1").build());
    Pod waiting = pod("waiting", 5, "1").build();
    nominations.add(new ClusterSnapshot.Nomination(PodInfo.of(waiting), "a"));
    assertThat(preempted(waiting)).isEqualTo("a[]");
  }
}
