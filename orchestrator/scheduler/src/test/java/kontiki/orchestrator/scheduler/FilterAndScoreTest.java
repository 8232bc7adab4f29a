package kontiki.orchestrator.scheduler;

import static kontiki.orchestrator.scheduler.SchedulerFixtures.TAINTED;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.node;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.nodeWithPods;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.pod;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.snapshot;
import static kontiki.orchestrator.scheduler.SchedulerFixtures.spread;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.junit.jupiter.api.Test;

/** Feasible nodes and their scores, for each topology spread field and for resources. */
class FilterAndScoreTest {
  private static final String MUST = "DoNotSchedule";
  private static final Pod OLD = pod("old", "");
  private static final NodeInfo A = nodeWithPods(node("a", "'zone':'a','rack':'1'", ""), OLD);

  private final SchedulingAlgorithm algorithm = new SchedulingAlgorithm();

  private List<String> feasibleNodes(Pod pod, NodeInfo... nodes) {
    return algorithm.scoreFeasibleNodes(PodInfo.of(pod), snapshot(nodes)).stream()
        .map(SchedulingExplanation.NodeScore::node)
        .toList();
  }

  private Map<String, Long> scores(String plugin, Pod pod, NodeInfo... nodes) {
    return algorithm.scoreFeasibleNodes(PodInfo.of(pod), snapshot(nodes)).stream()
        .collect(
            Collectors.toMap(
                SchedulingExplanation.NodeScore::node, place -> place.points().get(plugin)));
  }

  private static Pod byZone(String more) {
    return pod("p", "", spread(MUST, more, "zone"));
  }

  @Test
  void nodeWithoutTopologyKeyScoresZero() {
    Pod pod = pod("p", "", spread("ScheduleAnyway", "", "zone"));
    assertThat(scores("PodTopologySpread", pod, A, nodeWithPods(node("bare", "", ""))))
        .isEqualTo(Map.of("a", 200L, "bare", 0L));
  }

  @Test
  void nodeMissingOneTopologyKeyIsNotADomain() {
    NodeInfo half = nodeWithPods(node("half", "'zone':'b'", ""));
    assertThat(feasibleNodes(byZone(""), A, half)).containsExactly("half");
    assertThat(feasibleNodes(pod("p", "", spread(MUST, "", "zone", "rack")), A, half))
        .containsExactly("a");
  }

  @Test
  void podsOnNodeMissingOneTopologyKeyDoNotAffectScores() {
    Pod pod = pod("p", "", spread("ScheduleAnyway", "", "zone", "rack"));
    NodeInfo b = nodeWithPods(node("b", "'zone':'b','rack':'2'", ""), OLD);
    NodeInfo half = nodeWithPods(node("half", "'zone':'b'", ""), OLD);
    assertThat(scores("PodTopologySpread", pod, A, b, half))
        .isEqualTo(Map.of("a", 200L, "b", 200L, "half", 0L));
  }

  @Test
  void minDomainsCountsMissingDomainsAsEmpty() {
    assertThat(feasibleNodes(byZone(",'minDomains':1"), A)).containsExactly("a");
    assertThat(feasibleNodes(byZone(",'minDomains':2"), A)).isEmpty();
  }

  @Test
  void matchLabelKeysCountsOnlyPodsWithSameValues() {
    NodeInfo b = nodeWithPods(node("b", "'zone':'b'", ""));
    assertThat(feasibleNodes(byZone(",'matchLabelKeys':['app']"), A, b)).containsExactly("b");
    assertThat(feasibleNodes(byZone(",'matchLabelKeys':['name']"), A, b)).containsOnly("a", "b");
  }

  @Test
  void taintedNodesCountUnlessTaintsPolicyIsHonor() {
    NodeInfo b = nodeWithPods(node("b", "'zone':'b'", TAINTED));
    assertThat(feasibleNodes(byZone(""), A, b)).isEmpty();
    assertThat(feasibleNodes(byZone(",'nodeTaintsPolicy':'Honor'"), A, b)).containsExactly("a");
  }

  @Test
  void nonMatchingNodesCountIfAffinityPolicyIsIgnore() {
    NodeInfo b = nodeWithPods(node("b", "'zone':'b'", ""));
    String desired = "'nodeSelector':{'rack':'1'}";
    assertThat(feasibleNodes(pod("p", "", desired, spread(MUST, "", "zone")), A, b))
        .containsExactly("a");
    String ignoring = spread(MUST, ",'nodeAffinityPolicy':'Ignore'", "zone");
    assertThat(feasibleNodes(pod("p", "", desired, ignoring), A, b)).isEmpty();
  }

  @Test
  void extendedResourceIsAllocatedOnce() {
    NodeInfo taken = nodeWithPods(node("b", "", ""), pod("first", "'a.io/gpu':'1'"));
    assertThat(feasibleNodes(pod("p", "'a.io/gpu':'1'"), A, taken)).containsExactly("a");
    assertThat(feasibleNodes(pod("p", "'a.io/other':'1'"), A, taken)).isEmpty();
  }

  @Test
  void podWithoutRequestsDoesNotAffectBalance() {
    String plugin = "NodeResourcesBalancedAllocation";
    NodeInfo uneven = nodeWithPods(node("b", "", ""), pod("first", "'cpu':'1'"));
    assertThat(scores(plugin, pod("p", ""), A, uneven)).isEqualTo(Map.of("a", 0L, "b", 0L));
    assertThat(scores(plugin, pod("p", "'memory':'2Gi'"), A, uneven))
        .isEqualTo(Map.of("a", 75L, "b", 100L));
  }
}
