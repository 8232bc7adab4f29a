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

/**
 * Computes the replica count that each metric of an HPA proposes. Messages match Kubernetes'. Pure.
 */
final class Judge {
  private final Workload workload;
  private final Tolerance tolerance;
  private final AutoscalerOptions options;
  private final Instant now;

  Judge(Workload workload, Tolerance tolerance, AutoscalerOptions options, Instant now) {
    this.workload = workload;
    this.tolerance = tolerance;
    this.options = options;
    this.now = now;
  }

  /**
   * Evaluates one metric.
   *
   * @param namespace the HPA's namespace
   */
  Verdict of(MetricSpec metric, Reading reading, String namespace) {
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
          new TotalJudge(workload, tolerance).of(metric, reading, namespace);
      default -> {
        String cause = "unknown metric source type \"" + metric.getType() + "\"";
        yield new Verdict.Unknown("InvalidMetricSourceType", cause, cause);
      }
    };
  }

  /**
   * A resource metric and its target.
   *
   * @param container the container name, or null for the whole pod
   */
  private record ResourceMetric(String name, @Nullable String container, MetricTarget target) {}

  private Verdict resource(ResourceMetric metric, Reading reading, String sum) {
    String reason =
        metric.container() == null ? "FailedGetResourceMetric" : "FailedGetContainerResourceMetric";
    boolean average = metric.target().getAverageValue() != null;
    if (!average && metric.target().getAverageUtilization() == null) {
      String cause =
          "invalid resource metric source: neither an average utilization target nor an average"
              + " value (usage) target was set";
      return new Verdict.Unknown(reason, cause, sum + cause);
    }
    try {
      return average ? byValue(metric, reading) : byUtilization(metric, reading);
    } catch (UnknownMetricException e) {
      String cause =
          "failed to get %s %s: %s"
              .formatted(metric.name(), average ? "usage" : "utilization", e.getMessage());
      return new Verdict.Unknown(reason, cause, sum + cause);
    }
  }

  private Verdict byValue(ResourceMetric metric, Reading reading) throws UnknownMetricException {
    Map<String, Reading.OfPod> values = resourceValues(metric, reading);
    PodDemand.requireSome(workload.pods());
    Yardstick yardstick = new Yardstick.Average(Amounts.milli(metric.target().getAverageValue()));
    PodDemand demand = demand(values, metric.name().equals("cpu"), yardstick);
    return proposal(metric, demand, metric.name() + " resource");
  }

  private Verdict byUtilization(ResourceMetric metric, Reading reading)
      throws UnknownMetricException {
    Map<String, Reading.OfPod> values = resourceValues(metric, reading);
    PodDemand.requireSome(workload.pods());
    Yardstick yardstick =
        Yardstick.Utilization.of(
            metric.target().getAverageUtilization(),
            workload.pods(),
            metric.name(),
            metric.container());
    PodDemand demand = demand(values, metric.name().equals("cpu"), yardstick);
    String part = metric.container() == null ? " resource" : " container resource";
    return proposal(metric, demand, metric.name() + part + " utilization (percentage of request)");
  }

  private static Map<String, Reading.OfPod> resourceValues(ResourceMetric metric, Reading reading)
      throws UnknownMetricException {
    return values(reading, "unable to get metrics for resource " + metric.name() + ": ");
  }

  private static Map<String, Reading.OfPod> values(Reading reading, String prefix)
      throws UnknownMetricException {
    return switch (reading) {
      case Reading.OfPods pods -> pods.values();
      case Reading.Failed failed -> throw new UnknownMetricException(prefix + failed.why());
      case Reading.Total total ->
          throw new IllegalArgumentException(
              "expected per-pod values, got a single value: " + total);
    };
  }

  private PodDemand demand(Map<String, Reading.OfPod> values, boolean cpu, Yardstick yardstick)
      throws UnknownMetricException {
    PodGroups groups = PodGroups.of(workload.pods(), values, cpu, options, now);
    return PodDemand.of(workload.replicas(), values, groups, yardstick, tolerance);
  }

  private static Verdict proposal(ResourceMetric metric, PodDemand demand, String name) {
    MetricValueStatus current =
        new MetricValueStatusBuilder()
            .withAverageValue(Amounts.ofMilli(metric.name(), demand.usage().average()))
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
    return new Verdict.Proposal(demand.replicas(), name, status.build());
  }

  private Verdict pods(PodsMetricSource source, Reading reading) {
    String name = source.getMetric().getName();
    try {
      Map<String, Reading.OfPod> values = values(reading, "unable to get metric " + name + ": ");
      PodDemand.requireSome(workload.pods());
      long target = Amounts.milli(source.getTarget().getAverageValue());
      PodDemand demand = demand(values, false, new Yardstick.Average(target));
      return new Verdict.Proposal(
          demand.replicas(),
          "pods metric " + name,
          new MetricStatusBuilder()
              .withType("Pods")
              .withNewPods()
              .withMetric(source.getMetric())
              .withNewCurrent()
              .withAverageValue(Amounts.ofMilli(demand.usage().average()))
              .endCurrent()
              .endPods()
              .build());
    } catch (UnknownMetricException e) {
      String cause = String.valueOf(e.getMessage());
      return new Verdict.Unknown(
          "FailedGetPodsMetric", cause, "failed to get pods metric value: " + cause);
    }
  }
}
