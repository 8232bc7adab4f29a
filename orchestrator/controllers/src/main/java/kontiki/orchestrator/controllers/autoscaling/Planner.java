package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerPlan.Outcome;
import kontiki.orchestrator.controllers.autoscaling.Pace.Cause;
import org.jspecify.annotations.Nullable;

/**
 * Decides a workload's replica count, with the same conditions and events as the Kubernetes HPA
 * controller. Pure.
 */
final class Planner {
  private final AutoscalerOptions options;

  Planner(AutoscalerOptions options) {
    this.options = options;
  }

  /**
   * Returns whether metrics must be read. They are not needed if scaling is disabled, the replica
   * count is out of bounds, or the selector is unusable.
   */
  static boolean needsMetrics(HorizontalPodAutoscaler autoscaler, Workload workload) {
    return workload.replicas() != 0
        && isWithin(autoscaler.getSpec(), workload.replicas())
        && workload.problem().isEmpty();
  }

  private static boolean isWithin(HorizontalPodAutoscalerSpec spec, int replicas) {
    return replicas >= least(spec) && replicas <= spec.getMaxReplicas();
  }

  private static int least(HorizontalPodAutoscalerSpec spec) {
    return spec.getMinReplicas() == null ? 1 : spec.getMinReplicas();
  }

  /** Returns the outcome when the target's scale subresource cannot be read. */
  Outcome unreachable(
      HorizontalPodAutoscaler autoscaler, String error, History history, Instant now) {
    StatusDraft draft = new StatusDraft(autoscaler, now);
    draft.warning("FailedGetScale", error);
    draft.condition(
        StatusDraft.ABLE,
        false,
        new Cause(
            "FailedGetScale",
            "the HPA controller was unable to get the target's current scale: " + error));
    return new Outcome(draft.unchanged(), draft.notes(), history);
  }

  /**
   * Decides whether and how to scale.
   *
   * @param readings one per metric of the HPA, in order; empty if {@link #needsMetrics} is false
   */
  AutoscalerPlan decide(
      HorizontalPodAutoscaler autoscaler,
      Workload workload,
      List<Reading> readings,
      History known,
      Instant now) {
    HorizontalPodAutoscalerSpec spec = autoscaler.getSpec();
    int current = workload.replicas();
    History history = known.begun(current, now);
    StatusDraft draft = new StatusDraft(autoscaler, now);
    draft.condition(
        StatusDraft.ABLE,
        true,
        new Cause(
            "SucceededGetScale", "the HPA controller was able to get the target's current scale"));
    if (current == 0) {
      draft.condition(
          StatusDraft.ACTIVE,
          false,
          new Cause(
              "ScalingDisabled",
              "scaling is disabled since the replica count of the target is zero"));
      return new AutoscalerPlan.Rest(
          new Outcome(draft.decided(0, 0, List.of(), false), draft.notes(), history));
    }
    if (!isWithin(spec, current)) {
      boolean above = current > spec.getMaxReplicas();
      return new AutoscalerPlan.Resize(
          current,
          above ? spec.getMaxReplicas() : least(spec),
          "Current number of replicas "
              + (above ? "above Spec.MaxReplicas" : "below Spec.MinReplicas"),
          List.of(),
          draft,
          history,
          remembered(spec.getBehavior()));
    }
    Sum sum = sum(autoscaler, workload, readings, draft, now);
    if (sum.wanted() == null) {
      return new AutoscalerPlan.Rest(
          new Outcome(draft.undecided(current, sum.statuses()), draft.notes(), history));
    }
    return paced(autoscaler, current, sum, draft, history, now);
  }

  private AutoscalerPlan paced(
      HorizontalPodAutoscaler autoscaler,
      int current,
      Sum sum,
      StatusDraft draft,
      History history,
      Instant now) {
    HorizontalPodAutoscalerSpec spec = autoscaler.getSpec();
    int wanted = Objects.requireNonNull(sum.wanted());
    Pace.Wish wish = new Pace.Wish(current, least(spec), spec.getMaxReplicas(), wanted);
    Pace pace = Pace.of(wish, spec.getBehavior(), history, options.stabilization, now);
    draft.condition(StatusDraft.ABLE, true, pace.able());
    draft.condition(StatusDraft.LIMITED, pace.isLimited(), pace.limit());
    if (pace.replicas() == current) {
      return new AutoscalerPlan.Rest(
          new Outcome(
              draft.decided(current, current, sum.statuses(), false),
              draft.notes(),
              pace.history()));
    }
    return new AutoscalerPlan.Resize(
        current,
        pace.replicas(),
        wanted > current ? sum.metric() + " above target" : "All metrics below target",
        sum.statuses(),
        draft,
        pace.history(),
        remembered(spec.getBehavior()));
  }

  private Duration remembered(@Nullable HorizontalPodAutoscalerBehavior behavior) {
    if (behavior == null) {
      return Duration.ZERO;
    }
    Duration up = ScalingRules.up(behavior.getScaleUp()).longestPeriod();
    Duration down =
        ScalingRules.down(behavior.getScaleDown(), options.stabilization).longestPeriod();
    return up.compareTo(down) > 0 ? up : down;
  }

  /**
   * The combined recommendation of all metrics.
   *
   * @param wanted the desired replica count, or null if unknown
   * @param metric the metric that proposes the most replicas
   */
  private record Sum(@Nullable Integer wanted, String metric, List<MetricStatus> statuses) {}

  private Sum sum(
      HorizontalPodAutoscaler autoscaler,
      Workload workload,
      List<Reading> readings,
      StatusDraft draft,
      Instant now) {
    Optional<Cause> problem = workload.problem();
    if (problem.isPresent()) {
      refuse(problem.get(), draft);
      return new Sum(null, "", List.of());
    }
    List<MetricSpec> metrics = metrics(autoscaler);
    Judge judge = new Judge(workload, Tolerance.of(autoscaler, options.tolerance), options, now);
    List<MetricStatus> statuses = new ArrayList<>();
    List<Verdict.Unknown> unknown = new ArrayList<>();
    int wanted = 0;
    String highest = "";
    for (int i = 0; i < metrics.size(); i++) {
      Verdict verdict =
          judge.of(metrics.get(i), readings.get(i), autoscaler.getMetadata().getNamespace());
      switch (verdict) {
        case Verdict.Proposal proposal -> {
          statuses.add(proposal.status());
          if (wanted == 0 || proposal.replicas() > wanted) {
            wanted = proposal.replicas();
            highest = proposal.metric();
          }
        }
        case Verdict.Unknown failed -> {
          // Clients match statuses to metrics by index.
          statuses.add(new MetricStatusBuilder().withType("").build());
          draft.warning(failed.reason(), failed.cause());
          unknown.add(failed);
        }
      }
    }
    boolean less = wanted < workload.replicas();
    if (unknown.size() == metrics.size() || (!unknown.isEmpty() && less)) {
      refuse(unknown, metrics.size(), draft);
      return new Sum(null, "", statuses);
    }
    draft.condition(
        StatusDraft.ACTIVE,
        true,
        new Cause(
            "ValidMetricFound",
            "the HPA was able to successfully calculate a replica count from " + highest));
    return new Sum(wanted, highest, statuses);
  }

  static List<MetricSpec> metrics(HorizontalPodAutoscaler autoscaler) {
    return Objects.requireNonNullElse(autoscaler.getSpec().getMetrics(), List.of());
  }

  private static void refuse(List<Verdict.Unknown> unknown, int metrics, StatusDraft draft) {
    if (unknown.isEmpty()) {
      return;
    }
    Verdict.Unknown first = unknown.getFirst();
    draft.condition(
        StatusDraft.ACTIVE,
        false,
        new Cause(
            first.reason(), "the HPA was unable to compute the replica count: " + first.cause()));
    draft.warning(
        "FailedComputeMetricsReplicas",
        "invalid metrics (%d invalid out of %d), first error is: %s"
            .formatted(unknown.size(), metrics, first.error()));
  }

  private static void refuse(Cause problem, StatusDraft draft) {
    draft.warning(problem.reason(), problem.message());
    draft.condition(
        StatusDraft.ACTIVE,
        false,
        problem.reason().equals("SelectorRequired")
            ? new Cause("InvalidSelector", "the HPA target's scale is missing a selector")
            : problem);
    draft.warning("FailedComputeMetricsReplicas", problem.message());
  }
}
