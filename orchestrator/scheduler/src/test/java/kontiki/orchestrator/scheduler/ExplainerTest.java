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
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import kontiki.orchestrator.scheduler.profile.Profile;
import org.junit.jupiter.api.Test;

class ExplainerTest {
  private static final List<Profile> PROFILES =
      List.of(
          Profile.of(Profile.DEFAULT_NAME),
          new Profile("careless", Set.of(), Map.of(), false, 0, Profile.Settings.DEFAULT));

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

  private static Explanation explain(Pod pod) {
    List<NodeInfo> nodes =
        List.of(
            node("a", "1", false),
            node("b", "1", false),
            node("c", "1", true),
            node("d", "4", false));
    return Explainer.explain(pod, new Snapshot(nodes, Map.of(), one -> Optional.empty()), PROFILES);
  }

  @Test
  void nodesWithTheSameReasonsStandTogether() {
    Explanation why = explain(pod("2"));
    var cpu = new Explanation.Reason("NodeResourcesFit", "Insufficient cpu");
    var cordon = new Explanation.Reason("NodeUnschedulable", "node(s) were unschedulable");
    assertThat(why.state()).isEqualTo("is waiting for a node");
    assertThat(why.refusing())
        .containsExactly(
            new Explanation.Group(List.of(cpu), List.of("a", "b")),
            new Explanation.Group(List.of(cordon, cpu), List.of("c")));
    assertThat(why.help())
        .satisfiesExactly(
            room ->
                assertThat(room)
                    .startsWith("NodeResourcesFit: the pod requests 2000m of cpu")
                    .contains("more than 4000m free"),
            open -> assertThat(open).contains("kubectl uncordon"));
  }

  @Test
  void theNodeThatWouldBeChosenComesFirst() {
    Explanation why = explain(pod("500m"));
    assertThat(why.fitting()).extracting(Explanation.Place::node).startsWith("d").hasSize(3);
    assertThat(why.fitting())
        .allSatisfy(place ->
            assertThat(place.points().values().stream().mapToLong(Long::longValue).sum())
                .isEqualTo(place.total()));
  }

  @Test
  void aPlacedPodIsJudgedAsBeforeItsBindingAndSaysWhatItWaitsFor() {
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
    Explanation why = explain(placed);
    assertThat(why.fitting()).extracting(Explanation.Place::node).containsExactly("d", "a", "b");
    assertThat(why.help()).noneMatch(help -> help.startsWith("NodeName"));
    assertThat(why.state()).isEqualTo("is on d; container c is waiting: ImagePullBackOff");
  }

  @Test
  void aGateIsNamed() {
    Pod gated =
        new PodBuilder(pod("1"))
            .editSpec()
            .addNewSchedulingGate("example.com/quota")
            .endSpec()
            .build();
    assertThat(explain(gated).state()).contains("[example.com/quota]");
  }

  @Test
  void whatIsLackingIsCounted() {
    Pod small = Manifests.pod("small", "");
    Snapshot full =
        Manifests.snapshot(
            Manifests.holding(Manifests.node("a", "", ""), small, small, small, small));
    Pod pod = Manifests.pod("p", "'cpu':'1','a.io/gpu':'2','ephemeral-storage':'2Gi'");
    assertThat(Explainer.explain(pod, full, PROFILES).help().getFirst())
        .contains(
            "2 of a.io/gpu, but no node has more than 1 free",
            "2048 MiB of ephemeral-storage, but no node has more than 1024 MiB free",
            "1 node(s) have reached their pod limit (at most 4)")
        .doesNotContain("cpu");
  }

  @Test
  void claimedDevicesHaveTheirOwnHelp() {
    Pod pod = Manifests.pod("p", "", "'resourceClaims':[{'name':'d'}]");
    assertThat(explain(pod).help().getFirst()).contains("spec.resourceClaims");
  }

  @Test
  void theProfileOfThePodCountsWhereItIsKnown() {
    Explanation known = explain(Manifests.pod("p", "", "'schedulerName':'careless'"));
    assertThat(known.refusing()).isEmpty();
    assertThat(known.state()).doesNotContain("--scheduler-config");
    Explanation unknown = explain(Manifests.pod("p", "", "'schedulerName':'other'"));
    assertThat(unknown.refusing()).hasSize(1);
    assertThat(unknown.state()).contains("the profile of other is unknown", "--scheduler-config");
  }
}
