package kontiki.orchestrator.scheduler;

import static kontiki.orchestrator.scheduler.SchedulerFixtures.node;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.nodeWithPods;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.pod;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.snapshot;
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

  private static ScheduleResult decide(Pod pod, NodeInfo... nodes) {
    return new SchedulingAlgorithm().decide(PodInfo.of(pod), snapshot(nodes), new Random(1));
  }

  private static String antiAffinity(String kind, int count, String term) {
    return "'affinity':{'podAntiAffinity':{'%sDuringSchedulingIgnoredDuringExecution':[%s]}}"
        .formatted(kind, String.join(",", Collections.nCopies(count, term)));
  }

  @Test
  void overflowingRequestsDoNotFit() {
    Pod pod = pod("p", "'memory':'7Ei'");
    pod.getSpec().getContainers().add(pod.getSpec().getContainers().getFirst());
    assertThat(decide(pod, nodeWithPods(node("a", "", ""))))
        .isInstanceOf(ScheduleResult.Unschedulable.class);
  }

  @Test
  void podWithTooManyTermsIsRejectedAndDoesNotAffectOthers() {
    Pod large = pod("large", "", antiAffinity("required", 501, TERM));
    Node node = node("a", "'zone':'a'", "");
    assertThat(decide(large, nodeWithPods(node)))
        .isInstanceOfSatisfying(
            ScheduleResult.Unschedulable.class,
            refused -> assertThat(refused.message()).contains("more than 1000 entries"));
    assertThat(decide(pod("p", ""), nodeWithPods(node, large)))
        .isInstanceOf(ScheduleResult.Scheduled.class);
    Pod atLimit = pod("limit", "", antiAffinity("required", 500, TERM));
    assertThat(decide(pod("p", ""), nodeWithPods(node, atLimit)))
        .isInstanceOf(ScheduleResult.Unschedulable.class);
  }

  @Test
  void incompleteTermsOfRunningPodDoNotFailOthers() {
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
                nodeWithPods(node("a", "", ""), noTerm, noOperator),
                nodeWithPods(node("b", "", ""))))
        .isInstanceOf(ScheduleResult.Scheduled.class);
  }

  @Test
  void skipsNodeOnWhichPluginThrows() {
    Node broken = node("a", "", "");
    broken.getSpec().getTaints().add(null);
    assertThat(decide(pod("p", ""), nodeWithPods(broken), nodeWithPods(node("b", "", ""))))
        .isEqualTo(new ScheduleResult.Scheduled("b", 1));
  }
}
