package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpecBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Timestamps;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an HPA with 2 to 8 replicas under a varying load that the ready pods share. */
@Tag("long")
class AutoscalerSimulationTest {
  /** Each pod requests 100m, with a target utilization of 50%. */
  private static final MetricSpec CPU =
      new MetricSpecBuilder()
          .withType("Resource")
          .withNewResource()
          .withName("cpu")
          .withNewTarget()
          .withType("Utilization")
          .withAverageUtilization(50)
          .endTarget()
          .endResource()
          .build();

  private final ControllerSimulation sim = new ControllerSimulation(57);
  private final Resource<Deployment> deployments =
      sim.client.resource(Deployment.class).inNamespace("default");
  private final Resource<HorizontalPodAutoscaler> autoscalers =
      sim.client.resource(HorizontalPodAutoscaler.class).inNamespace("default");
  private int load = 100;

  @BeforeEach
  void createDeployment() {
    sim.addNode("n1");
    sim.scaling.metrics(path -> path.startsWith("/apis/metrics.k8s.io/") ? usage() : null);
    deployments.create(
        new DeploymentBuilder()
            .withNewMetadata()
            .withName("web")
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withReplicas(2)
            .withNewSelector()
            .addToMatchLabels("app", "web")
            .endSelector()
            .withTemplate(WorkloadFixtures.template("web", "one"))
            .editTemplate()
            .editSpec()
            .editFirstContainer()
            .withNewResources()
            .addToRequests("cpu", new Quantity("100m"))
            .endResources()
            .endContainer()
            .endSpec()
            .endTemplate()
            .endSpec()
            .build());
  }

  private void autoscaler(String name, MetricSpec metric) {
    autoscalers.create(
        new HorizontalPodAutoscalerBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withNewScaleTargetRef("apps/v1", "Deployment", "web")
            .withMinReplicas(2)
            .withMaxReplicas(8)
            .withMetrics(metric)
            .endSpec()
            .build());
  }

  private List<Pod> ready() {
    return sim.activePods().stream().filter(Pods::isReady).toList();
  }

  private Object usage() {
    List<Pod> ready = ready();
    String now = Timestamps.format(sim.clock.instant());
    return Map.of(
        "items",
        ready.stream()
            .map(pod ->
                Map.of(
                    "metadata",
                    Map.of("name", pod.getMetadata().getName()),
                    "timestamp",
                    now,
                    "window",
                    "1s",
                    "containers",
                    List.of(
                        Map.of(
                            "name",
                            "main",
                            "usage",
                            Map.of("cpu", load / ready.size() + "m", "memory", "1Mi")))))
            .toList());
  }

  private boolean runs(int replicas) {
    return ready().size() == replicas
        && Integer.valueOf(replicas).equals(deployments.get("web").getSpec().getReplicas());
  }

  private HorizontalPodAutoscalerStatus status(String name) {
    HorizontalPodAutoscalerStatus status = autoscalers.get(name).getStatus();
    return status == null ? new HorizontalPodAutoscalerStatus() : status;
  }

  private String active(String name) {
    List<String> reasons =
        status(name).getConditions().stream()
            .filter(each -> each.getType().equals("ScalingActive"))
            .map(each -> each.getStatus() + " " + each.getReason())
            .toList();
    return reasons.isEmpty() ? "" : reasons.getFirst();
  }

  @Test
  void scalesWithLoad() {
    autoscaler("web", CPU);
    sim.settle(() -> runs(2) && active("web").equals("True ValidMetricFound"));
    load = 300;
    sim.settle(() -> runs(6));
    assertThat(sim.events)
        .contains(
            "SuccessfulRescale: New size: 4; reason: cpu resource utilization (percentage of"
                + " request) above target");
    load = 50;
    sim.advance(Duration.ofMinutes(2));
    sim.settle(() -> Integer.valueOf(6).equals(status("web").getDesiredReplicas()));
    assertThat(runs(6)).isTrue();
    sim.advance(Duration.ofMinutes(4));
    sim.settle(() -> runs(2));
    assertThat(sim.events)
        .contains("SuccessfulRescale: New size: 2; reason: All metrics below target");
  }

  @Test
  void steadyLoadCausesNoWrites() {
    autoscaler("web", CPU);
    sim.settle(() -> runs(2) && active("web").equals("True ValidMetricFound"));
    sim.advance(Duration.ofMinutes(1));
    sim.settle(() -> true);
    String version = autoscalers.get("web").getMetadata().getResourceVersion();
    for (int i = 0; i < 4; i++) {
      sim.advance(Duration.ofSeconds(15));
      sim.settle(() -> true);
    }
    assertThat(autoscalers.get("web").getMetadata().getResourceVersion()).isEqualTo(version);
  }

  @Test
  void replicasStayWithinBoundsUnderFaults() {
    autoscaler("web", CPU);
    sim.settle(() -> runs(2));
    sim.invariant(() -> {
      int replicas = deployments.get("web").getSpec().getReplicas();
      return replicas >= 2 && replicas <= 8;
    });
    load = 5_000;
    sim.faults(true);
    sim.run(4_000);
    sim.settle(() -> runs(8));
  }

  @Test
  void overlappingAutoscalersDoNotScale() {
    autoscaler("one", CPU);
    autoscaler("two", CPU);
    sim.settle(() ->
        active("one").equals("False AmbiguousSelector")
            && active("two").equals("False AmbiguousSelector"));
    load = 1_000;
    autoscalers.delete("two", DeleteOptions.DEFAULT);
    sim.settle(() -> runs(8));
  }

  @Test
  void usesCustomAndExternalMetricsWhenServed() {
    MetricSpec hits =
        new MetricSpecBuilder()
            .withType("Object")
            .withNewObject()
            .withNewDescribedObject("apps/v1", "Deployment", "web")
            .withNewMetric()
            .withName("hits")
            .endMetric()
            .withNewTarget()
            .withType("AverageValue")
            .withAverageValue(new Quantity("10"))
            .endTarget()
            .endObject()
            .build();
    autoscaler("web", hits);
    sim.settle(() -> active("web").equals("False FailedGetObjectMetric"));
    assertThat(sim.events)
        .contains(
            "FailedGetObjectMetric: unable to get metric hits: Deployment on default web/unable to"
                + " fetch metrics from custom metrics API: no custom metrics API"
                + " (custom.metrics.k8s.io) registered");
    String group = "/apis/custom.metrics.k8s.io";
    Map<String, Object> responses =
        Map.of(
            group,
            Map.of("preferredVersion", Map.of("version", "v1beta2")),
            group + "/v1beta2/namespaces/default/deployments.apps/web/hits",
            FakeScalingApi.values(List.of(Map.of("value", "40"))));
    sim.scaling.metrics(responses::get);
    sim.settle(() -> runs(4));
  }
}
