package kontiki.orchestrator.scheduler;

import static kontiki.orchestrator.scheduler.Manifests.holding;
import static kontiki.orchestrator.scheduler.Manifests.node;
import static kontiki.orchestrator.scheduler.Manifests.pod;
import static kontiki.orchestrator.scheduler.Manifests.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collections;
import java.util.Random;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.junit.jupiter.api.Test;

/** An oversized or malformed pod or node does not prevent other pods from being scheduled. */
class BadObjectTest {
  private static final String TERM =
      "{'topologyKey':'zone','labelSelector':{'matchLabels':{'app':'web'}}}";

  private static Decision decide(Pod pod, NodeInfo... nodes) {
    return new Placement().decide(PodInfo.of(pod), snapshot(nodes), new Random(1));
  }

  private static String antiAffinity(String kind, int count, String term) {
    return "'affinity':{'podAntiAffinity':{'%sDuringSchedulingIgnoredDuringExecution':[%s]}}"
        .formatted(kind, String.join(",", Collections.nCopies(count, term)));
  }

  @Test
  void requestsThatOverflowDoNotFit() {
    Pod pod = pod("p", "'memory':'7Ei'");
    pod.getSpec().getContainers().add(pod.getSpec().getContainers().getFirst());
    assertThat(decide(pod, holding(node("a", "", "")))).isInstanceOf(Decision.Unschedulable.class);
  }

  @Test
  void aPodWithTooManyTermsIsRefusedAndHasNoSayOverOthers() {
    Pod large = pod("large", "", antiAffinity("required", 501, TERM));
    Node node = node("a", "'zone':'a'", "");
    assertThat(decide(large, holding(node)))
        .isInstanceOfSatisfying(
            Decision.Unschedulable.class,
            refused -> assertThat(refused.message()).contains("more than 1000 entries"));
    assertThat(decide(pod("p", ""), holding(node, large))).isInstanceOf(Decision.Placed.class);
    Pod atLimit = pod("limit", "", antiAffinity("required", 500, TERM));
    assertThat(decide(pod("p", ""), holding(node, atLimit)))
        .isInstanceOf(Decision.Unschedulable.class);
  }

  @Test
  void incompleteTermsOfARunningPodDoNotFailOthers() {
    Pod noTerm = pod("a", "", antiAffinity("preferred", 1, "{'weight':1}"));
    Pod noOperator =
        pod(
            "b",
            "",
            antiAffinity(
                "required", 1, "{'topologyKey':'zone','labelSelector':{'matchExpressions':[{}]}}"));
    assertThat(
            decide(
                pod("p", ""),
                holding(node("a", "", ""), noTerm, noOperator),
                holding(node("b", "", ""))))
        .isInstanceOf(Decision.Placed.class);
  }

  @Test
  void aNodeOnWhichAPluginFailsIsSkipped() {
    Node broken = node("a", "", "");
    broken.getSpec().getTaints().add(null);
    assertThat(decide(pod("p", ""), holding(broken), holding(node("b", "", ""))))
        .isEqualTo(new Decision.Placed("b", 1));
  }
}
