package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.ResourceHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives the same devices and claims to Kontiki's control plane and to that of Kubernetes. */
@Tag("long")
class DeviceComparisonTest {
  private static final int SCENARIOS = 500;
  private final long firstSeed = Math.floorMod(Long.getLong("seed", 0), 1_000_000L) * SCENARIOS;
  private final Map<String, String> descriptions = new ConcurrentHashMap<>();

  @TempDir Path directory;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void schedulersAgreeOnWhetherEachPodFits() throws Exception {
    Map<String, String> expected = schedule(LoopbackControlPlane.requireKubernetes());
    Map<String, String> actual = schedule(Optional.empty());
    System.out.println(
        "first seed="
            + firstSeed
            + " results="
            + expected.values().stream()
                .collect(Collectors.groupingBy(result -> result, Collectors.counting())));
    List<String> different =
        expected.keySet().stream()
            .filter(pod -> !expected.get(pod).equals(actual.get(pod)))
            .toList();
    different.forEach(pod ->
        System.out.printf(
            "%s: Kubernetes %s, Kontiki %s%n%s%n",
            pod, expected.get(pod), actual.get(pod), descriptions.get(pod)));
    assertThat(different)
        .as("scenarios with different results, which the output describes")
        .isEmpty();
    assertThat(Collections.frequency(expected.values(), "Scheduled"))
        .isBetween(SCENARIOS / 4, 3 * SCENARIOS / 4);
  }

  /** Returns the result for each pod. */
  private Map<String, String> schedule(Optional<Path> kubernetes) throws Exception {
    try (LoopbackControlPlane cluster = new LoopbackControlPlane(directory, kubernetes);
        ExecutorService writers = Executors.newFixedThreadPool(8)) {
      cluster.startApiServer();
      boolean hasCounterSlices =
          !Json.tree(cluster.client.get("/version")).path("minor").asString().startsWith("34");
      DeviceScenario.createClasses(cluster);
      CompletableFuture.allOf(
              LongStream.range(firstSeed, firstSeed + SCENARIOS)
                  .mapToObj(seed ->
                      CompletableFuture.runAsync(
                          () -> {
                            DeviceScenario scenario =
                                new DeviceScenario(seed, cluster, hasCounterSlices);
                            scenario.create();
                            descriptions.put(scenario.name, scenario.description.toString());
                          },
                          writers))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
      Map<String, String> results = new ConcurrentHashMap<>();
      try (Informer<Pod> pods = Informer.of(cluster.resource(Pod.class))) {
        pods.handler(
                ResourceHandler.each((Pod pod) ->
                    Pods.condition(pod, "PodScheduled")
                        .filter(condition ->
                            !String.valueOf(condition.getMessage()).contains("timed out"))
                        .ifPresent(condition ->
                            results.put(
                                pod.getMetadata().getName(),
                                Pods.nodeName(pod).isEmpty()
                                    ? condition.getReason()
                                    : "Scheduled"))))
            .start();
        cluster.startScheduler("", "--feature-gates=DRAConsumableCapacity=false");
        cluster.startScheduler("profiles: [{schedulerName: sharing}]");
        FederationCluster.await("a result for each pod", () -> results.size() == SCENARIOS);
      }
      return new TreeMap<>(results);
    }
  }
}
