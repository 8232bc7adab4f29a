package kontiki.orchestrator.dashboard.object;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import kontiki.orchestrator.scheduler.SchedulingExplanation;
import org.junit.jupiter.api.Test;

class WhyRouteTest {
  @Test
  void cutsTheListsOfNodesAndKeepsTheirSizes() {
    List<String> nodes = IntStream.range(0, 5000).mapToObj(i -> "n" + i).toList();
    WhyRoute.Why why =
        WhyRoute.bounded(
            new SchedulingExplanation(
                "shop/p",
                "is waiting for a node",
                List.of(
                    new SchedulingExplanation.RejectedNodes(List.of(), List.of("one")),
                    new SchedulingExplanation.RejectedNodes(List.of(), nodes)),
                nodes.stream()
                    .map(node -> new SchedulingExplanation.NodeScore(node, 1, Map.of()))
                    .toList(),
                List.of()));
    assertThat(why.fitting()).hasSize(20);
    assertThat(why.refusing()).extracting(WhyRoute.Refusing::count).containsExactly(5000, 1);
    assertThat(why.refusing().getFirst().nodes()).isEqualTo(nodes.subList(0, 20));
  }
}
