package kontiki.orchestrator.controllers.autoscaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ContainerResourceMetricSource;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ExternalMetricSource;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerCondition;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricIdentifier;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpecBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricTarget;
import io.fabric8.kubernetes.api.model.autoscaling.v2.PodsMetricSource;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ResourceMetricSource;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerPlan.NoChange;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerPlan.Outcome;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerPlan.Rescale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the decisions, conditions and events of an HPA with 2 to 9 replicas against Kubernetes'
 * messages.
 */
class AutoscalerPlannerTest {
  private static final MetricTarget EACH =
      new MetricTarget(null, new Quantity("50m"), "AverageValue", null);
  private static final MetricTarget ALL =
      new MetricTarget(null, null, "Value", new Quantity("100"));
  private static final MetricSpec CPU =
      new MetricSpecBuilder()
          .withType("Resource")
          .withResource(
              new ResourceMetricSource("cpu", new MetricTarget(50, null, "Utilization", null)))
          .build();

  private final AutoscalerPlanner planner = new AutoscalerPlanner(new AutoscalerOptions());

  private static HorizontalPodAutoscaler autoscaler(MetricSpec... metrics) {
    return new HorizontalPodAutoscalerBuilder()
        .withNewMetadata()
        .withName("web")
        .withNamespace("shop")
        .endMetadata()
        .withNewSpec()
        .withMinReplicas(2)
        .withMaxReplicas(9)
        .withMetrics(metrics)
        .endSpec()
        .build();
  }

  private static ScaleTarget workload(PodMetricsFixture pods) {
    int count = pods.pods().size();
    return new ScaleTarget(count, count, "app=web", pods.pods(), List.of("shop/web"));
  }

  private AutoscalerPlan plan(
      HorizontalPodAutoscaler autoscaler, String pods, MetricReading... readings) {
    return planner.decide(
        autoscaler,
        workload(PodMetricsFixture.of(pods)),
        List.of(readings),
        ScalingHistory.NONE,
        PodMetricsFixture.NOW);
  }

  private static MetricReading reading(String pods) {
    return new MetricReading.PerPod(PodMetricsFixture.of(pods).values());
  }

  private static String condition(Outcome outcome, String type) {
    return outcome.status().getConditions().stream()
        .filter(each -> each.getType().equals(type))
        .map(each -> each.getStatus() + " " + each.getReason() + ": " + each.getMessage())
        .findFirst()
        .orElse("");
  }

  private static List<String> events(Outcome outcome) {
    return outcome.events().stream()
        .map(note -> (note.isWarning() ? "Warning " : "") + note.reason() + ": " + note.message())
        .toList();
  }

  @Test
  void scalesUpOnHigherUsage() {
    Rescale resize = (Rescale) plan(autoscaler(CPU), "90 90", reading("90 90"));
    assertThat(resize.to()).isEqualTo(4);
    Outcome done = resize.succeeded(PodMetricsFixture.NOW);
    assertThat(events(done))
        .containsExactly(
            "SuccessfulRescale: New size: 4; reason: cpu resource utilization (percentage of"
                + " request) above target");
    assertThat(condition(done, "AbleToScale"))
        .isEqualTo(
            "True SucceededRescale: the HPA controller was able to update the target scale to 4");
    assertThat(condition(done, "ScalingActive"))
        .isEqualTo(
            "True ValidMetricFound: the HPA was able to successfully calculate a replica count"
                + " from cpu resource utilization (percentage of request)");
    assertThat(condition(done, "ScalingLimited"))
        .isEqualTo("False DesiredWithinRange: the desired count is within the acceptable range");
    assertThat(Json.text(done.status()))
        .contains("\"averageUtilization\":90,\"averageValue\":\"90m\"")
        .contains("\"currentReplicas\":2,\"desiredReplicas\":4")
        .contains("\"lastScaleTime\":\"2026-01-02T03:00:00Z\"");
  }

  @Test
  void reportsFailedRescale() {
    Rescale resize = (Rescale) plan(autoscaler(CPU), "90 90", reading("90 90"));
    Outcome refused = resize.failed("no way");
    assertThat(events(refused))
        .containsExactly(
            "Warning FailedRescale: New size: 4; reason: cpu resource utilization (percentage of"
                + " request) above target; error: no way");
    assertThat(condition(refused, "AbleToScale"))
        .isEqualTo(
            "False FailedUpdateScale: the HPA controller was unable to update the target scale:"
                + " no way");
    assertThat(refused.status().getLastScaleTime()).isNull();
  }

  @ParameterizedTest(name = "{0} replicas")
  @CsvSource({
    "1, 2, Current number of replicas below Spec.MinReplicas",
    "12, 9, Current number of replicas above Spec.MaxReplicas"
  })
  void enforcesBoundsWithoutMetrics(int current, int to, String why) {
    ScaleTarget workload = new ScaleTarget(current, current, "app=web", List.of(), List.of());
    HorizontalPodAutoscaler autoscaler = autoscaler(CPU);
    assertThat(AutoscalerPlanner.needsMetrics(autoscaler, workload)).isFalse();
    Rescale resize =
        (Rescale)
            planner.decide(
                autoscaler, workload, List.of(), ScalingHistory.NONE, PodMetricsFixture.NOW);
    assertThat(resize.to()).isEqualTo(to);
    assertThat(resize.reason()).isEqualTo(why);
  }

  @Test
  void zeroReplicasDisablesScaling() {
    ScaleTarget workload = new ScaleTarget(0, 0, "app=web", List.of(), List.of());
    NoChange rest =
        (NoChange)
            planner.decide(
                autoscaler(CPU), workload, List.of(), ScalingHistory.NONE, PodMetricsFixture.NOW);
    assertThat(condition(rest.outcome(), "ScalingActive"))
        .isEqualTo(
            "False ScalingDisabled: scaling is disabled since the replica count of the target is"
                + " zero");
  }

  @ParameterizedTest(name = "{0}: {2}")
  @CsvSource(
      delimiter = '|',
      value = {
        "''|shop/web|InvalidSelector: the HPA target's scale is missing a selector",
        "app=web|shop/all shop/web|AmbiguousSelector: pods by selector app=web are controlled by"
            + " multiple HPAs: [shop/all shop/web]",
      })
  void requiresUnambiguousSelector(String selector, String autoscalers, String condition) {
    ScaleTarget workload =
        new ScaleTarget(3, 3, selector, List.of(), List.of(autoscalers.split(" ")));
    HorizontalPodAutoscaler autoscaler = autoscaler(CPU);
    assertThat(AutoscalerPlanner.needsMetrics(autoscaler, workload)).isFalse();
    NoChange rest =
        (NoChange)
            planner.decide(
                autoscaler, workload, List.of(), ScalingHistory.NONE, PodMetricsFixture.NOW);
    assertThat(condition(rest.outcome(), "ScalingActive")).isEqualTo("False " + condition);
  }

  private static MetricSpec metric(String type) {
    MetricSpecBuilder spec = new MetricSpecBuilder().withType(type);
    MetricIdentifier hits = new MetricIdentifier("hits", null);
    LabelSelector queue = new LabelSelector(null, Map.of("queue", "mail"));
    return switch (type) {
      case "Resource" -> CPU;
      case "ContainerResource" ->
          spec.withContainerResource(new ContainerResourceMetricSource("main", "memory", EACH))
              .build();
      case "Pods" -> spec.withPods(new PodsMetricSource(hits, EACH)).build();
      case "Object" ->
          spec.withNewObject()
              .withNewDescribedObject("networking.k8s.io/v1", "Ingress", "door")
              .withMetric(hits)
              .withTarget(ALL)
              .endObject()
              .build();
      default ->
          spec.withExternal(new ExternalMetricSource(new MetricIdentifier("waiting", queue), ALL))
              .build();
    };
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "Resource|cpu resource utilization (percentage of request)",
        "ContainerResource|memory resource",
        "Pods|pods metric hits",
        "Object|Ingress metric hits",
        "External|external metric waiting(&LabelSelector{MatchLabels:map[string]string{queue:"
            + " mail,},MatchExpressions:[]LabelSelectorRequirement{},})",
      })
  void everyMetricTypeCanScaleUp(String type, String name) {
    boolean total = type.equals("Object") || type.equals("External");
    MetricReading twice = total ? new MetricReading.Total(200_000) : reading("100 100");
    Rescale resize = (Rescale) plan(autoscaler(metric(type)), "1 1", twice);
    assertThat(resize.to()).isEqualTo(4);
    assertThat(resize.reason()).isEqualTo(name + " above target");
    assertThat(resize.metrics().getFirst().getType()).isEqualTo(type);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "Resource|FailedGetResourceMetric|failed to get cpu utilization: unable to get metrics for"
            + " resource cpu: gone",
        "ContainerResource|FailedGetContainerResourceMetric|failed to get memory usage: unable to"
            + " get metrics for resource memory: gone",
        "Pods|FailedGetPodsMetric|unable to get metric hits: gone",
        "Object|FailedGetObjectMetric|unable to get metric hits: Ingress on shop door/gone",
        "External|FailedGetExternalMetric|unable to get external metric shop/waiting/&LabelSelector"
            + "{MatchLabels:map[string]string{queue: mail,},"
            + "MatchExpressions:[]LabelSelectorRequirement{},}: gone",
      })
  void reportsMissingMetric(String type, String reason, String cause) {
    NoChange rest =
        (NoChange) plan(autoscaler(metric(type)), "1 1", new MetricReading.Failed("gone"));
    assertThat(condition(rest.outcome(), "ScalingActive"))
        .isEqualTo(
            "False " + reason + ": the HPA was unable to compute the replica count: " + cause);
    assertThat(events(rest.outcome())).hasSize(2).contains("Warning " + reason + ": " + cause);
    assertThat(events(rest.outcome()).getLast())
        .startsWith(
            "Warning FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first"
                + " error is: failed to get ")
        .endsWith(cause);
  }

  @ParameterizedTest
  @CsvSource({"Value, 4", "AverageValue, 3"})
  void targetTypeChoosesBetweenValuesOfObjectMetric(String type, int replicas) {
    MetricSpec metric = metric("Object");
    metric.getObject().setTarget(new MetricTarget(null, new Quantity("80"), type, ALL.getValue()));
    Rescale resize = (Rescale) plan(autoscaler(metric), "1 1", new MetricReading.Total(200_000));
    assertThat(resize.to()).isEqualTo(replicas);
  }

  @Test
  void objectMetricNeedsValueOfItsTargetType() {
    MetricSpec metric = metric("Object");
    metric.getObject().setTarget(new MetricTarget(null, null, "AverageValue", ALL.getValue()));
    NoChange rest = (NoChange) plan(autoscaler(metric), "1 1", new MetricReading.Total(200_000));
    assertThat(condition(rest.outcome(), "ScalingActive")).contains("invalid object metric source");
  }

  @Test
  void usesHighestProposalAndSkipsScaleDownOnInvalidMetric() {
    HorizontalPodAutoscaler two = autoscaler(CPU, metric("Pods"));
    Rescale most = (Rescale) plan(two, "1 1 1", reading("60 60 60"), reading("90 90 90"));
    assertThat(most.to()).isEqualTo(6);
    MetricReading gone = new MetricReading.Failed("gone");
    assertThat(((Rescale) plan(two, "1 1 1", reading("90 90 90"), gone)).to()).isEqualTo(6);
    NoChange less = (NoChange) plan(two, "1 1 1", reading("10 10 10"), gone);
    assertThat(condition(less.outcome(), "ScalingActive")).startsWith("False FailedGetPodsMetric");
  }

  @Test
  void conditionKeepsTransitionTimeWhileStatusIsUnchanged() {
    HorizontalPodAutoscaler autoscaler = autoscaler(CPU);
    NoChange first = (NoChange) plan(autoscaler, "50 50", reading("50 50"));
    autoscaler.setStatus(first.outcome().status());
    NoChange second =
        (NoChange)
            planner.decide(
                autoscaler,
                workload(PodMetricsFixture.of("50 50")),
                List.of(reading("50 50")),
                first.outcome().history(),
                PodMetricsFixture.NOW.plusSeconds(15));
    assertThat(second.outcome().status()).isEqualTo(first.outcome().status());
    assertThat(second.outcome().status().getConditions())
        .extracting(HorizontalPodAutoscalerCondition::getType)
        .containsExactly("AbleToScale", "ScalingActive", "ScalingLimited");
  }

  @Test
  void honorsPerAutoscalerTolerance() {
    HorizontalPodAutoscaler strict =
        new HorizontalPodAutoscalerBuilder(autoscaler(CPU))
            .editSpec()
            .withNewBehavior()
            .withNewScaleUp()
            .withTolerance(new Quantity("0.01"))
            .endScaleUp()
            .endBehavior()
            .endSpec()
            .build();
    assertThat(plan(autoscaler(CPU), "52 52", reading("52 52"))).isInstanceOf(NoChange.class);
    assertThat(((Rescale) plan(strict, "52 52", reading("52 52"))).to()).isEqualTo(3);
  }
}
