package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds pods and their metrics from a short notation: {@code 80} is a ready pod that uses 80m,
 * {@code 80!} a pod that just started and is not ready, {@code 80x} a terminating pod, {@code -} a
 * ready pod without metrics, and {@code p} a pending pod. Each pod's container requests 100m.
 */
record PodMetricsFixture(List<Pod> pods, Map<String, MetricReading.PodValue> values) {
  static final Instant NOW = Instant.parse("2026-01-02T03:00:00Z");

  private static final Instant LONG_AGO = NOW.minus(Duration.ofHours(1));

  static PodMetricsFixture of(String words) {
    List<Pod> pods = new ArrayList<>();
    Map<String, MetricReading.PodValue> values = new HashMap<>();
    for (String word : words.split(" ")) {
      String name = "pod-" + pods.size();
      pods.add(pod(name, word));
      String number = word.replaceAll("[^0-9]", "");
      if (!number.isEmpty()) {
        Duration window = Duration.ofSeconds(15);
        values.put(name, new MetricReading.PodValue(Long.parseLong(number), NOW, window));
      }
    }
    return new PodMetricsFixture(pods, values);
  }

  private static Pod pod(String name, String word) {
    boolean starts = word.endsWith("!");
    Instant started = starts ? NOW.minusSeconds(10) : LONG_AGO;
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .addToLabels("app", "web")
        .withDeletionTimestamp(word.endsWith("x") ? NOW.toString() : null)
        .endMetadata()
        .withNewSpec()
        .addNewContainer()
        .withName("main")
        .withNewResources()
        .addToRequests("cpu", new Quantity("100m"))
        .endResources()
        .endContainer()
        .endSpec()
        .withNewStatus()
        .withPhase(word.equals("p") ? "Pending" : "Running")
        .withStartTime(started.toString())
        .addNewCondition()
        .withType("Ready")
        .withStatus(starts ? "False" : "True")
        .withLastTransitionTime(started.toString())
        .endCondition()
        .endStatus()
        .build();
  }
}
