package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricTarget;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.PodsMetricSource;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Computes the replica count that each HPA metric proposes, with Kubernetes' messages. Pure. */
final class ReplicaCalculator {
  private final ScaleTarget workload;
  private final ScalingTolerance tolerance;
  private final AutoscalerOptions options;
  private final Instant now;

  ReplicaCalculator(
      ScaleTarget workload, ScalingTolerance tolerance, AutoscalerOptions options, Instant now) {
    this.workload = workload;
    this.tolerance = tolerance;
    this.options = options;
    this.now = now;
  }

  /** Evaluates one metric of an HPA in the given namespace. */
  MetricResult calculate(MetricSpec metric, MetricReading reading, String namespace) {
    return switch (metric.getType()) {
      case "Resource" -> {
        String name = metric.getResource().getName();
        yield resource(
            new ResourceMetric(name, null, metric.getResource().getTarget()),
            reading,
            "failed to get " + name + " resource metric value: ");
      }
      case "ContainerResource" -> {
        String container = metric.getContainerResource().getContainer();
        yield resource(
            new ResourceMetric(
                metric.getContainerResource().getName(),
                container,
                metric.getContainerResource().getTarget()),
            reading,
            "failed to get " + container + " container metric value: ");
      }
      case "Pods" -> pods(metric.getPods(), reading);
      case "Object", "External" ->
          new SingleValueReplicaCalculator(workload, tolerance)
              .calculate(metric, reading, namespace);
      default -> {
        String cause = "unknown metric source type \"" + metric.getType() + "\"";
        yield new MetricResult.Invalid("InvalidMetricSourceType", cause, cause);
      }
    };
  }

  /** A resource metric and its target. The container is null for the whole pod. */
  private record ResourceMetric(String name, @Nullable String container, MetricTarget target) {}

  private MetricResult resource(ResourceMetric metric, MetricReading reading, String errorPrefix) {
    String reason =
        metric.container() == null ? "FailedGetResourceMetric" : "FailedGetContainerResourceMetric";
    boolean average = metric.target().getAverageValue() != null;
    if (!average && metric.target().getAverageUtilization() == null) {
      String cause =
          "invalid resource metric source: neither an average utilization target nor an average"
              + " value (usage) target was set";
      return new MetricResult.Invalid(reason, cause, errorPrefix + cause);
    }
    try {
      return average ? byValue(metric, reading) : byUtilization(metric, reading);
    } catch (InvalidMetricException e) {
      String cause =
          "failed to get %s %s: %s"
              .formatted(metric.name(), average ? "usage" : "utilization", e.getMessage());
      return new MetricResult.Invalid(reason, cause, errorPrefix + cause);
    }
  }

  private MetricResult byValue(ResourceMetric metric, MetricReading reading)
      throws InvalidMetricException {
    Map<String, MetricReading.PodValue> values = resourceValues(metric, reading);
    PodReplicaEstimate.requirePods(workload.pods());
    PodMetricTarget target =
        new PodMetricTarget.Average(MilliQuantities.milli(metric.target().getAverageValue()));
    PodReplicaEstimate demand = demand(values, metric.name().equals("cpu"), target);
    return proposal(metric, demand, metric.name() + " resource");
  }

  private MetricResult byUtilization(ResourceMetric metric, MetricReading reading)
      throws InvalidMetricException {
    Map<String, MetricReading.PodValue> values = resourceValues(metric, reading);
    PodReplicaEstimate.requirePods(workload.pods());
    PodMetricTarget target =
        PodMetricTarget.Utilization.of(
            metric.target().getAverageUtilization(),
            workload.pods(),
            metric.name(),
            metric.container());
    PodReplicaEstimate demand = demand(values, metric.name().equals("cpu"), target);
    String part = metric.container() == null ? " resource" : " container resource";
    return proposal(metric, demand, metric.name() + part + " utilization (percentage of request)");
  }

  private static Map<String, MetricReading.PodValue> resourceValues(
      ResourceMetric metric, MetricReading reading) throws InvalidMetricException {
    return values(reading, "unable to get metrics for resource " + metric.name() + ": ");
  }

  private static Map<String, MetricReading.PodValue> values(MetricReading reading, String prefix)
      throws InvalidMetricException {
    return switch (reading) {
      case MetricReading.PerPod pods -> pods.values();
      case MetricReading.Failed failed ->
          throw new InvalidMetricException(prefix + failed.reason());
      case MetricReading.Total total ->
          throw new IllegalArgumentException(
              "expected per-pod values, got a single value: " + total);
    };
  }

  private PodReplicaEstimate demand(
      Map<String, MetricReading.PodValue> values, boolean cpu, PodMetricTarget target)
      throws InvalidMetricException {
    PodMetricGroups groups = PodMetricGroups.of(workload.pods(), values, cpu, options, now);
    return PodReplicaEstimate.of(workload.replicas(), values, groups, target, tolerance);
  }

  private static MetricResult proposal(
      ResourceMetric metric, PodReplicaEstimate demand, String name) {
    MetricValueStatus current =
        new MetricValueStatusBuilder()
            .withAverageValue(MilliQuantities.ofMilli(metric.name(), demand.usage().average()))
            .withAverageUtilization(demand.usage().utilization())
            .build();
    MetricStatusBuilder status = new MetricStatusBuilder();
    if (metric.container() == null) {
      status
          .withType("Resource")
          .withNewResource()
          .withName(metric.name())
          .withCurrent(current)
          .endResource();
    } else {
      status
          .withType("ContainerResource")
          .withNewContainerResource()
          .withName(metric.name())
          .withContainer(metric.container())
          .withCurrent(current)
          .endContainerResource();
    }
    return new MetricResult.Proposal(demand.replicas(), name, status.build());
  }

  private MetricResult pods(PodsMetricSource source, MetricReading reading) {
    String name = source.getMetric().getName();
    try {
      Map<String, MetricReading.PodValue> values =
          values(reading, "unable to get metric " + name + ": ");
      PodReplicaEstimate.requirePods(workload.pods());
      long target = MilliQuantities.milli(source.getTarget().getAverageValue());
      PodReplicaEstimate demand = demand(values, false, new PodMetricTarget.Average(target));
      return new MetricResult.Proposal(
          demand.replicas(),
          "pods metric " + name,
          new MetricStatusBuilder()
              .withType("Pods")
              .withNewPods()
              .withMetric(source.getMetric())
              .withNewCurrent()
              .withAverageValue(MilliQuantities.ofMilli(demand.usage().average()))
              .endCurrent()
              .endPods()
              .build());
    } catch (InvalidMetricException e) {
      String cause = String.valueOf(e.getMessage());
      return new MetricResult.Invalid(
          "FailedGetPodsMetric", cause, "failed to get pods metric value: " + cause);
    }
  }
}
