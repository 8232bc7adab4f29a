package kontiki.orchestrator.scheduler;

import static kontiki.orchestrator.scheduler.Manifests.TAINTED;
import static kontiki.orchestrator.scheduler.Manifests.holding;
import static kontiki.orchestrator.scheduler.Manifests.node;
import static kontiki.orchestrator.scheduler.Manifests.pod;
import static kontiki.orchestrator.scheduler.Manifests.snapshot;
import static kontiki.orchestrator.scheduler.Manifests.spread;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.junit.jupiter.api.Test;

/** Feasible nodes and their scores, for each topology spread field and for resources. */
class PlacesTest {
  private static final String MUST = "DoNotSchedule";
  private static final Pod OLD = pod("old", "");
  private static final NodeInfo A = holding(node("a", "'zone':'a','rack':'1'", ""), OLD);

  private final Placement placement = new Placement();

  private List<String> open(Pod pod, NodeInfo... nodes) {
    return placement.places(PodInfo.of(pod), snapshot(nodes)).stream()
        .map(Explanation.Place::node)
        .toList();
  }

  private Map<String, Long> points(String plugin, Pod pod, NodeInfo... nodes) {
    return placement.places(PodInfo.of(pod), snapshot(nodes)).stream()
        .collect(Collectors.toMap(Explanation.Place::node, place -> place.points().get(plugin)));
  }

  private static Pod byZone(String more) {
    return pod("p", "", spread(MUST, more, "zone"));
  }

  @Test
  void aNodeWithoutTheKeyHasNoPoints() {
    Pod pod = pod("p", "", spread("ScheduleAnyway", "", "zone"));
    assertThat(points("PodTopologySpread", pod, A, holding(node("bare", "", ""))))
        .isEqualTo(Map.of("a", 200L, "bare", 0L));
  }

  @Test
  void aNodeWithoutOneOfTheKeysIsNoPlace() {
    NodeInfo half = holding(node("half", "'zone':'b'", ""));
    assertThat(open(byZone(""), A, half)).containsExactly("half");
    assertThat(open(pod("p", "", spread(MUST, "", "zone", "rack")), A, half)).containsExactly("a");
  }

  @Test
  void podsOnANodeWithoutOneOfTheKeysCostNoPoints() {
    Pod pod = pod("p", "", spread("ScheduleAnyway", "", "zone", "rack"));
    NodeInfo b = holding(node("b", "'zone':'b','rack':'2'", ""), OLD);
    NodeInfo half = holding(node("half", "'zone':'b'", ""), OLD);
    assertThat(points("PodTopologySpread", pod, A, b, half))
        .isEqualTo(Map.of("a", 200L, "b", 200L, "half", 0L));
  }

  @Test
  void placesThatAreMissingCountAsEmpty() {
    assertThat(open(byZone(",'minDomains':1"), A)).containsExactly("a");
    assertThat(open(byZone(",'minDomains':2"), A)).isEmpty();
  }

  @Test
  void onlyPodsWithTheSameValuesCount() {
    NodeInfo b = holding(node("b", "'zone':'b'", ""));
    assertThat(open(byZone(",'matchLabelKeys':['app']"), A, b)).containsExactly("b");
    assertThat(open(byZone(",'matchLabelKeys':['name']"), A, b)).containsOnly("a", "b");
  }

  @Test
  void taintedNodesCountUnlessTaintsAreHonoured() {
    NodeInfo b = holding(node("b", "'zone':'b'", TAINTED));
    assertThat(open(byZone(""), A, b)).isEmpty();
    assertThat(open(byZone(",'nodeTaintsPolicy':'Honor'"), A, b)).containsExactly("a");
  }

  @Test
  void unwantedNodesCountWhereAffinityIsIgnored() {
    NodeInfo b = holding(node("b", "'zone':'b'", ""));
    String wish = "'nodeSelector':{'rack':'1'}";
    assertThat(open(pod("p", "", wish, spread(MUST, "", "zone")), A, b)).containsExactly("a");
    String ignoring = spread(MUST, ",'nodeAffinityPolicy':'Ignore'", "zone");
    assertThat(open(pod("p", "", wish, ignoring), A, b)).isEmpty();
  }

  @Test
  void aDeviceIsGivenOnce() {
    NodeInfo taken = holding(node("b", "", ""), pod("first", "'a.io/gpu':'1'"));
    assertThat(open(pod("p", "'a.io/gpu':'1'"), A, taken)).containsExactly("a");
    assertThat(open(pod("p", "'a.io/other':'1'"), A, taken)).isEmpty();
  }

  @Test
  void aPodThatAsksForNothingUpsetsNoBalance() {
    String plugin = "NodeResourcesBalancedAllocation";
    NodeInfo uneven = holding(node("b", "", ""), pod("first", "'cpu':'1'"));
    assertThat(points(plugin, pod("p", ""), A, uneven)).isEqualTo(Map.of("a", 0L, "b", 0L));
    assertThat(points(plugin, pod("p", "'memory':'2Gi'"), A, uneven))
        .isEqualTo(Map.of("a", 75L, "b", 100L));
  }
}
