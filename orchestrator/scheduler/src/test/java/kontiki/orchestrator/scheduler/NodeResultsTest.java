package kontiki.orchestrator.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reused per-node results equal fresh ones, for pods that differ in one requirement at a time. */
class NodeResultsTest {
  private static final int NODES = 80;
  private static final List<String> REQUESTS =
      List.of("", "'cpu':'0'", "'cpu':'100m'", "'cpu':'1500m'");
  private static final List<String> SPECS =
      List.of(
          "'priority':0",
          "'nodeName':'n1'",
          "'nodeSelector':{'zone':'z0'}",
          "'tolerations':[{'key':'k','operator':'Exists'}]",
          "'affinity':{'nodeAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':[{'weight':5,'preference':{'matchExpressions':[{'key':'zone','operator':'In','values':['z1']}]}}]}}");
  private static final List<String> NODE_SPECS =
      List.of(
          "",
          "'unschedulable':true",
          SchedulerFixtures.TAINTED,
          "'taints':[{'key':'k','effect':'PreferNoSchedule'}]");

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void reusedResultsMatchFreshResults(long seed) {
    Random random = new Random(seed);
    SchedulerCache cache = new SchedulerCache();
    SchedulingAlgorithm reusing = new SchedulingAlgorithm();
    for (int i = 0; i < NODES; i++) {
      cache.putNode(node(i, random));
    }
    int scheduled = 0;
    for (int step = 0; step < 200; step++) {
      cache.putNode(node(random.nextInt(NODES), random));
      cache.removePod("default/p" + random.nextInt(200));
      if (random.nextInt(30) == 0) {
        cache.removeNode("n" + random.nextInt(NODES));
      }
      PodInfo pod = PodInfo.of(pod(step, random));
      ClusterSnapshot snapshot =
          new ClusterSnapshot(cache.nodes(), Map.of(), _ -> Optional.empty());
      ScheduleResult result = reusing.decide(pod, snapshot, new Random(step));
      assertThat(result)
          .as("seed %d, step %d", seed, step)
          .isEqualTo(new SchedulingAlgorithm().decide(pod, snapshot, new Random(step)));
      assertThat(reusing.scoreFeasibleNodes(pod, snapshot))
          .as("seed %d, step %d", seed, step)
          .isEqualTo(new SchedulingAlgorithm().scoreFeasibleNodes(pod, snapshot));
      if (result instanceof ScheduleResult.Scheduled placed) {
        cache.assume(pod, placed.node());
        scheduled++;
      }
    }
    assertThat(scheduled).isGreaterThan(100);
  }

  private static Node node(int number, Random random) {
    return SchedulerFixtures.node(
        "n" + number, "'zone':'z" + random.nextInt(2) + "'", pick(NODE_SPECS, random));
  }

  private static Pod pod(int number, Random random) {
    Pod pod = SchedulerFixtures.pod("p" + number, pick(REQUESTS, random), pick(SPECS, random));
    if (random.nextInt(4) == 0) {
      pod.getSpec()
          .getContainers()
          .getFirst()
          .getPorts()
          .add(SchedulerFixtures.read("{'hostPort':80}", ContainerPort.class));
    }
    return pod;
  }

  private static String pick(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
