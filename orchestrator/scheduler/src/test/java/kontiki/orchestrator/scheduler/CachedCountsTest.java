package kontiki.orchestrator.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An algorithm that reuses cached counts evaluates every node the same as one that recounts from
 * scratch, after any sequence of cluster changes.
 */
class CachedCountsTest {
  private static final int NODES = 9;
  private static final int STEPS = 250;
  private static final String HOSTNAME = "kubernetes.io/hostname";
  private static final String ZONE = "topology.kubernetes.io/zone";

  private final SchedulerCache cache = new SchedulerCache();
  private final SchedulingAlgorithm caching = new SchedulingAlgorithm();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void cachedResultsMatchFreshResults(long seed) {
    Random random = new Random(seed);
    List<Pod> there = new ArrayList<>();
    Map<String, Map<String, String>> namespaces = Map.of("a", Map.of(), "b", Map.of("team", "x"));
    for (int i = 0; i < NODES; i++) {
      cache.putNode(node(i, random));
    }
    for (int step = 0; step < STEPS; step++) {
      if (random.nextInt(8) == 0) {
        cache.putNode(node(random.nextInt(NODES), random));
      }
      if (random.nextInt(20) == 0) {
        namespaces = Map.of("a", Map.of("team", random.nextBoolean() ? "x" : "y"), "b", Map.of());
      }
      if (!there.isEmpty() && random.nextInt(3) == 0) {
        Pod gone = there.remove(random.nextInt(there.size()));
        cache.removePod(PodInfo.of(gone).key());
      }
      PodInfo pod = PodInfo.of(pod(step, random));
      ClusterSnapshot snapshot =
          new ClusterSnapshot(cache.nodes(), namespaces, one -> Optional.empty());
      List<SchedulingExplanation.NodeScore> places = caching.scoreFeasibleNodes(pod, snapshot);
      assertThat(places)
          .as("seed %d, step %d: %s", seed, step, pod.pod().getSpec())
          .isEqualTo(new SchedulingAlgorithm().scoreFeasibleNodes(pod, snapshot));
      assertThat(caching.rejections(pod, snapshot))
          .isEqualTo(new SchedulingAlgorithm().rejections(pod, snapshot));
      if (!places.isEmpty()) {
        cache.assume(pod, places.get(random.nextInt(places.size())).node());
        there.add(pod.pod());
      }
    }
    assertThat(there).hasSizeGreaterThan(STEPS / 8);
  }

  private static Node node(int number, Random random) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName("n" + number)
        .withLabels(new TreeMap<>(Map.of(HOSTNAME, "n" + number, ZONE, "z" + random.nextInt(3))))
        .endMetadata()
        .withNewSpec()
        .endSpec()
        .withNewStatus()
        .withAllocatable(
            Map.of(
                "cpu",
                new Quantity("8"),
                "memory",
                new Quantity("8Gi"),
                "pods",
                new Quantity("40")))
        .endStatus()
        .build();
  }

  /** Returns a pod of one of a few types, so that most pods hit the cache. */
  private static Pod pod(int number, Random random) {
    int kind = random.nextInt(6);
    Map<String, String> labels = Map.of("app", "app" + kind % 3);
    PodSpecBuilder spec = new PodSpecBuilder().addNewContainer().withName("c").endContainer();
    switch (kind) {
      case 0 ->
          spec.addNewTopologySpreadConstraint()
              .withTopologyKey(ZONE)
              .withMaxSkew(1)
              .withWhenUnsatisfiable("DoNotSchedule")
              .withNewLabelSelector()
              .withMatchLabels(labels)
              .endLabelSelector()
              .endTopologySpreadConstraint();
      case 1 ->
          spec.addNewTopologySpreadConstraint()
              .withTopologyKey(HOSTNAME)
              .withMaxSkew(2)
              .withWhenUnsatisfiable("ScheduleAnyway")
              .withNewLabelSelector()
              .withMatchLabels(labels)
              .endLabelSelector()
              .endTopologySpreadConstraint();
      case 2 ->
          spec.withNewAffinity()
              .withNewPodAntiAffinity()
              .addNewRequiredDuringSchedulingIgnoredDuringExecution()
              .withTopologyKey(HOSTNAME)
              .withNewLabelSelector()
              .withMatchLabels(labels)
              .endLabelSelector()
              .withNewNamespaceSelector()
              .withMatchLabels(Map.of("team", "x"))
              .endNamespaceSelector()
              .endRequiredDuringSchedulingIgnoredDuringExecution()
              .endPodAntiAffinity()
              .endAffinity();
      case 3 ->
          spec.withNewAffinity()
              .withNewPodAffinity()
              .addNewRequiredDuringSchedulingIgnoredDuringExecution()
              .withTopologyKey(ZONE)
              .withNewLabelSelector()
              .withMatchLabels(labels)
              .endLabelSelector()
              .endRequiredDuringSchedulingIgnoredDuringExecution()
              .endPodAffinity()
              .endAffinity();
      case 4 ->
          spec.withNewAffinity()
              .withNewPodAntiAffinity()
              .addNewPreferredDuringSchedulingIgnoredDuringExecution()
              .withWeight(50)
              .withNewPodAffinityTerm()
              .withTopologyKey(ZONE)
              .withNewLabelSelector()
              .withMatchLabels(Map.of("app", "app0"))
              .endLabelSelector()
              .endPodAffinityTerm()
              .endPreferredDuringSchedulingIgnoredDuringExecution()
              .endPodAntiAffinity()
              .endAffinity();
      default -> {}
    }
    return new PodBuilder()
        .withNewMetadata()
        .withName("p" + number)
        .withNamespace(random.nextInt(3) == 0 ? "b" : "a")
        .withLabels(labels)
        .endMetadata()
        .withSpec(spec.build())
        .withNewStatus()
        .endStatus()
        .build();
  }
}
