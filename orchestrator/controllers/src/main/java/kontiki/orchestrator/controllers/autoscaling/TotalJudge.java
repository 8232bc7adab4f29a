package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ExternalMetricSource;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricIdentifier;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricTarget;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ObjectMetricSource;
import kontiki.orchestrator.client.Pods;
import org.jspecify.annotations.Nullable;

/**
 * Computes replica counts for Object and External metrics, which have a single value for the whole
 * workload. Pure.
 */
final class TotalJudge {
  private final Workload workload;
  private final Tolerance tolerance;

  TotalJudge(Workload workload, Tolerance tolerance) {
    this.workload = workload;
    this.tolerance = tolerance;
  }

  /** A replica count and the metric value to report in the status. */
  private record Demand(int replicas, MetricValueStatus current) {}

  Verdict of(MetricSpec metric, Reading reading, String namespace) {
    return metric.getType().equals("Object")
        ? object(metric.getObject(), reading, namespace)
        : external(metric.getExternal(), reading, namespace);
  }

  private Verdict object(ObjectMetricSource source, Reading reading, String namespace) {
    MetricIdentifier metric = source.getMetric();
    CrossVersionObjectReference about = source.getDescribedObject();
    boolean total = isTotal(source.getTarget());
    String sum = "failed to get object metric value: ";
    try {
      Demand demand = demand(source.getTarget(), reading, "object");
      MetricStatus status =
          new MetricStatusBuilder()
              .withType("Object")
              .withNewObject()
              .withDescribedObject(about)
              .withMetric(metric)
              .withCurrent(demand.current())
              .endObject()
              .build();
      String name = total ? about.getKind() + " metric " + metric.getName() : external(metric);
      return new Verdict.Proposal(demand.replicas(), name, status);
    } catch (UnreadException e) {
      String cause =
          "unable to get metric %s: %s on %s %s/%s"
              .formatted(
                  metric.getName(), about.getKind(), namespace, about.getName(), e.getMessage());
      String part = total ? "" : "failed to get " + metric.getName() + " object metric: ";
      return new Verdict.Unknown("FailedGetObjectMetric", cause, sum + part + cause);
    } catch (UnknownMetricException e) {
      String cause = String.valueOf(e.getMessage());
      return new Verdict.Unknown("FailedGetObjectMetric", cause, sum + cause);
    }
  }

  private Verdict external(ExternalMetricSource source, Reading reading, String namespace) {
    MetricIdentifier metric = source.getMetric();
    String name = metric.getName();
    String sum = "failed to get " + name + " external metric value: ";
    try {
      Demand demand = demand(source.getTarget(), reading, "external");
      MetricStatus status =
          new MetricStatusBuilder()
              .withType("External")
              .withNewExternal()
              .withMetric(metric)
              .withCurrent(demand.current())
              .endExternal()
              .build();
      return new Verdict.Proposal(demand.replicas(), external(metric), status);
    } catch (UnreadException e) {
      String selector = SelectorNames.of(metric.getSelector());
      String cause =
          "unable to get external metric %s/%s/%s: %s"
              .formatted(namespace, name, selector, e.getMessage());
      String part =
          isTotal(source.getTarget())
              ? "failed to get external metric " + name + ": "
              : "failed to get " + name + " external metric: ";
      return new Verdict.Unknown("FailedGetExternalMetric", cause, sum + part + cause);
    } catch (UnknownMetricException e) {
      String cause = String.valueOf(e.getMessage());
      return new Verdict.Unknown("FailedGetExternalMetric", cause, sum + cause);
    }
  }

  private static String external(MetricIdentifier metric) {
    return "external metric %s(%s)"
        .formatted(metric.getName(), SelectorNames.of(metric.getSelector()));
  }

  private static boolean isTotal(MetricTarget target) {
    return target.getValue() != null && target.getAverageValue() == null;
  }

  /**
   * Computes the replica count for a target.
   *
   * @param kind the metric type, as named in messages
   */
  private Demand demand(MetricTarget target, Reading reading, String kind)
      throws UnreadException, UnknownMetricException {
    Quantity wanted = isTotal(target) ? target.getValue() : target.getAverageValue();
    if (wanted == null) {
      throw new UnknownMetricException(
          "invalid "
              + kind
              + " metric source: neither a value target nor an average value target was set");
    }
    long value =
        switch (reading) {
          case Reading.Total total -> total.milli();
          case Reading.Failed failed -> throw new UnreadException(failed.why());
          case Reading.OfPods pods ->
              throw new IllegalArgumentException(
                  "expected a single value, got per-pod values: " + pods);
        };
    long milli = Amounts.milli(wanted);
    return isTotal(target) ? shared(value, milli) : perReplica(value, milli);
  }

  /** Handles a Value target: scales the number of ready pods by the usage ratio. */
  private Demand shared(long value, long target) throws UnknownMetricException {
    double ratio = (double) value / target;
    int replicas = workload.replicas();
    if (!tolerance.covers(ratio)) {
      try {
        PodDemand.requireSome(workload.pods());
      } catch (UnknownMetricException e) {
        throw new UnknownMetricException("unable to calculate ready pods: " + e.getMessage());
      }
      long ready =
          workload.pods().stream()
              .filter(pod -> Pods.phase(pod).equals("Running") && Pods.isReady(pod))
              .count();
      replicas = PodDemand.ceil(ratio * ready);
    }
    return new Demand(
        replicas, new MetricValueStatusBuilder().withValue(Amounts.ofMilli(value)).build());
  }

  /** Handles an AverageValue target: divides the value among the replicas. */
  private Demand perReplica(long value, long target) {
    int running = workload.running();
    boolean fits = running > 0 && tolerance.covers((double) value / ((double) target * running));
    long average = running == 0 ? value : (value + running - 1) / running;
    return new Demand(
        fits ? running : PodDemand.ceil((double) value / target),
        new MetricValueStatusBuilder().withAverageValue(Amounts.ofMilli(average)).build());
  }

  /** The metric could not be read. */
  private static final class UnreadException extends Exception {
    private static final long serialVersionUID = 1L;

    UnreadException(@Nullable String message) {
      super(message);
    }
  }
}
