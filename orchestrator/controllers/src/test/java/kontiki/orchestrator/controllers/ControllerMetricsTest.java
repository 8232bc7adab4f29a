package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import kontiki.base.metrics.MetricsRegistry;
import org.junit.jupiter.api.Test;

class ControllerMetricsTest {
  @Test
  void onlyRunningControllersExportTheirQueues() {
    ControllerSimulation simulation = new ControllerSimulation(1);
    simulation.addNode("a");
    simulation.settle(() -> true);
    ControllerSet controllers = simulation.controllers();
    MetricsRegistry page = new MetricsRegistry().add(controllers::writeMetrics);
    assertThat(page.text()).as("a standby").isEmpty();

    controllers.disable(Set.of("cronjob"));
    controllers.start();
    controllers.stop();

    assertThat(page.text())
        .contains("workqueue_adds_total{name=\"horizontalpodautoscaler\"} 0\n")
        .containsPattern(
            "workqueue_work_duration_seconds_count\\{name=\"cidrallocator_node\"} [1-9]")
        .doesNotContain("cronjob");
  }
}
