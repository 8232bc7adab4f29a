package kontiki.orchestrator.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;
import org.junit.jupiter.api.Test;

class SchedulingExplainerTest {
  private static final List<SchedulerProfile> PROFILES =
      List.of(
          SchedulerProfile.of(SchedulerProfile.DEFAULT_NAME),
          new SchedulerProfile(
              "careless", Set.of(), Map.of(), false, 0, SchedulerProfile.PluginArgs.DEFAULT));

  private static NodeInfo node(String name, String cpu, boolean cordoned) {
    return NodeInfo.of(
        new NodeBuilder()
            .withNewMetadata()
            .withName(name)
            .endMetadata()
            .withNewSpec()
            .withUnschedulable(cordoned)
            .endSpec()
            .withNewStatus()
            .addToAllocatable("cpu", new Quantity(cpu))
            .addToAllocatable("memory", new Quantity("1Gi"))
            .addToAllocatable("pods", new Quantity("10"))
            .endStatus()
            .build(),
        List.of());
  }

  private static Pod pod(String cpu) {
    return new PodBuilder()
        .withNewMetadata()
        .withName("p")
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .addNewContainer()
        .withName("c")
        .withNewResources()
        .addToRequests("cpu", new Quantity(cpu))
        .endResources()
        .endContainer()
        .endSpec()
        .withNewStatus()
        .addNewCondition()
        .withType("PodScheduled")
        .withStatus("False")
        .endCondition()
        .endStatus()
        .build();
  }

  private static SchedulingExplanation explain(Pod pod) {
    List<NodeInfo> nodes =
        List.of(
            node("a", "1", false),
            node("b", "1", false),
            node("c", "1", true),
            node("d", "4", false));
    return SchedulingExplainer.explain(
        pod, new ClusterSnapshot(nodes, Map.of(), one -> Optional.empty()), PROFILES);
  }

  @Test
  void groupsNodesWithSameReasons() {
    SchedulingExplanation why = explain(pod("2"));
    var cpu = new SchedulingExplanation.Reason("NodeResourcesFit", "Insufficient cpu");
    var cordon =
        new SchedulingExplanation.Reason("NodeUnschedulable", "node(s) were unschedulable");
    assertThat(why.state()).isEqualTo("is waiting for a node");
    assertThat(why.refusing())
        .containsExactly(
            new SchedulingExplanation.RejectedNodes(List.of(cpu), List.of("a", "b")),
            new SchedulingExplanation.RejectedNodes(List.of(cordon, cpu), List.of("c")));
    assertThat(why.help())
        .satisfiesExactly(
            room ->
                assertThat(room)
                    .startsWith("NodeResourcesFit: the pod requests 2 of cpu")
                    .contains("more than 4 free"),
            open -> assertThat(open).contains("kontiki ctl uncordon"));
  }

  @Test
  void namesLabelsOfNodeSelector() {
    Pod pod =
        new PodBuilder(pod("1m")).editSpec().addToNodeSelector("disk", "ssd").endSpec().build();
    assertThat(explain(pod).help()).anyMatch(help -> help.contains("nodeSelector (disk=ssd) and"));
  }

  @Test
  void listsBestNodeFirst() {
    SchedulingExplanation why = explain(pod("500m"));
    assertThat(why.fitting())
        .extracting(SchedulingExplanation.NodeScore::node)
        .startsWith("d")
        .hasSize(3);
    assertThat(why.fitting())
        .allSatisfy(place ->
            assertThat(place.points().values().stream().mapToLong(Long::longValue).sum())
                .isEqualTo(place.total()));
  }

  @Test
  void explainsBoundPodAsBeforeBindingWithWaitingReason() {
    Pod placed =
        new PodBuilder(pod("500m"))
            .editSpec()
            .withNodeName("d")
            .endSpec()
            .editStatus()
            .addNewContainerStatus()
            .withName("c")
            .withNewState()
            .withNewWaiting(null, "ImagePullBackOff")
            .endState()
            .endContainerStatus()
            .endStatus()
            .build();
    SchedulingExplanation why = explain(placed);
    assertThat(why.fitting())
        .extracting(SchedulingExplanation.NodeScore::node)
        .containsExactly("d", "a", "b");
    assertThat(why.help()).noneMatch(help -> help.startsWith("NodeName"));
    assertThat(why.state()).isEqualTo("is on d; container c is waiting: ImagePullBackOff");
  }

  @Test
  void reportsSchedulingGates() {
    Pod gated =
        new PodBuilder(pod("1"))
            .editSpec()
            .addNewSchedulingGate("example.com/quota")
            .endSpec()
            .build();
    assertThat(explain(gated).state()).contains("[example.com/quota]");
  }

  @Test
  void reportsInsufficientAmounts() {
    Pod small = SchedulerFixtures.pod("small", "");
    ClusterSnapshot full =
        SchedulerFixtures.snapshot(
            SchedulerFixtures.nodeWithPods(
                SchedulerFixtures.node("a", "", ""), small, small, small, small));
    Pod pod = SchedulerFixtures.pod("p", "'cpu':'1','a.io/gpu':'2','ephemeral-storage':'2Gi'");
    assertThat(SchedulingExplainer.explain(pod, full, PROFILES).help().getFirst())
        .contains(
            "2 of a.io/gpu, but no node has more than 1 free",
            "2048 MiB of ephemeral-storage, but no node has more than 1024 MiB free",
            "1 node(s) have reached their pod limit (at most 4)")
        .doesNotContain("cpu");
  }

  @Test
  void suggestsFixForResourceClaims() {
    Pod pod = SchedulerFixtures.pod("p", "", "'resourceClaims':[{'name':'d'}]");
    assertThat(explain(pod).help().getFirst()).contains("resourceslices");
  }

  @Test
  void usesPodProfileIfKnown() {
    SchedulingExplanation known =
        explain(SchedulerFixtures.pod("p", "", "'schedulerName':'careless'"));
    assertThat(known.refusing()).isEmpty();
    assertThat(known.state()).doesNotContain("--scheduler-config");
    SchedulingExplanation unknown =
        explain(SchedulerFixtures.pod("p", "", "'schedulerName':'other'"));
    assertThat(unknown.refusing()).hasSize(1);
    assertThat(unknown.state()).contains("the profile of other is unknown", "--scheduler-config");
  }
}
