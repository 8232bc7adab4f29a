package kontiki.orchestrator.controllers.autoscaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the replica count computed from complete and partial pod metrics. Pods use the notation of
 * {@link PodMetricsFixture}.
 */
class PodReplicaEstimateTest {
  private static final ScalingTolerance TEN_PERCENT = new ScalingTolerance(0.1, 0.1);

  private static int estimate(int current, PodMetricsFixture pods, PodMetricTarget yardstick)
      throws InvalidMetricException {
    PodMetricGroups groups =
        PodMetricGroups.of(
            pods.pods(), pods.values(), true, new AutoscalerOptions(), PodMetricsFixture.NOW);
    return PodReplicaEstimate.of(current, pods.values(), groups, yardstick, TEN_PERCENT).replicas();
  }

  @ParameterizedTest(name = "{0} at half of their requests: {1}")
  @CsvSource({
    // All metrics present: the average decides, with a tolerance of 10%.
    "50 50 50, 3",
    "55 55 55, 3",
    "56 56 56, 4",
    "100 100 100, 6",
    "45 45 45, 3",
    "20 20 20, 2",
    // A pod without metrics counts as idle on scale-up and as fully used on scale-down.
    "100 100 - -, 4",
    "150 150 150 -, 9",
    "20 20 -, 3",
    "10 10 10 -, 3",
    // A starting pod counts as idle on scale-up and is ignored on scale-down.
    "100 100 100!, 4",
    "150 150 p, 6",
    "20 20 90!, 1",
    // Terminating pods are ignored.
    "100 100 90x, 4",
  })
  void matchesKubernetesReplicaCounts(String words, int wanted) throws Exception {
    PodMetricsFixture pods = PodMetricsFixture.of(words);
    PodMetricTarget half = PodMetricTarget.Utilization.of(50, pods.pods(), "cpu", null);
    assertThat(estimate(pods.pods().size(), pods, half)).isEqualTo(wanted);
  }

  @ParameterizedTest(name = "{0} at 40 each: {1}")
  @CsvSource({"40 44, 2", "60 60, 3", "10 10, 1", "80 80 -, 4", "10 10 -, 2"})
  void averageValueTargetNeedsNoRequests(String words, int wanted) throws Exception {
    PodMetricsFixture pods = PodMetricsFixture.of(words);
    assertThat(estimate(pods.pods().size(), pods, new PodMetricTarget.Average(40)))
        .isEqualTo(wanted);
  }

  @Test
  void failsWithoutReadyPods() {
    PodMetricsFixture pods = PodMetricsFixture.of("90! p 80x");
    assertThatThrownBy(() -> estimate(3, pods, new PodMetricTarget.Average(40)))
        .isInstanceOf(InvalidMetricException.class)
        .hasMessage("did not receive metrics for targeted pods (pods might be unready)");
  }

  @Test
  void countsSidecarRequestsUnlessPodLevelRequestIsSet() throws Exception {
    Pod pod =
        new PodBuilder(PodMetricsFixture.of("90").pods().getFirst())
            .editSpec()
            .addNewInitContainer()
            .withName("proxy")
            .withRestartPolicy("Always")
            .withNewResources()
            .addToRequests("cpu", new Quantity("20m"))
            .endResources()
            .endInitContainer()
            .addNewInitContainer()
            .withName("setup")
            .endInitContainer()
            .endSpec()
            .build();
    assertThat(PodMetricTarget.Utilization.of(50, List.of(pod), "cpu", null).requests())
        .containsEntry("pod-0", 120L);
    assertThat(PodMetricTarget.Utilization.of(50, List.of(pod), "cpu", "proxy").requests())
        .containsEntry("pod-0", 20L);
    Pod whole =
        new PodBuilder(pod)
            .editSpec()
            .withNewResources()
            .addToRequests("cpu", new Quantity("1"))
            .endResources()
            .endSpec()
            .build();
    assertThat(PodMetricTarget.Utilization.of(50, List.of(whole), "cpu", null).requests())
        .containsEntry("pod-0", 1000L);
  }

  @Test
  void utilizationFailsForContainerWithoutRequest() {
    PodMetricsFixture pods = PodMetricsFixture.of("90");
    assertThatThrownBy(() -> PodMetricTarget.Utilization.of(50, pods.pods(), "memory", null))
        .hasMessage("missing request for memory in container main of Pod pod-0");
  }
}
