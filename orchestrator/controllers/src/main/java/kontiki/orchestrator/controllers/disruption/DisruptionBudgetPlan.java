package kontiki.orchestrator.controllers.disruption;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.IntOrPercent;
import org.jspecify.annotations.Nullable;

/**
 * The computed status of one PodDisruptionBudget. Pure.
 *
 * @param notDeleted pods that still run although their granted eviction has timed out
 * @param recheck when the next granted eviction times out
 */
record DisruptionBudgetPlan(
    PodDisruptionBudgetStatus status, List<Pod> notDeleted, Optional<Instant> recheck) {
  /** How long a pod counts as disrupted after its eviction was granted. */
  static final Duration DELETION_TIMEOUT = Duration.ofMinutes(2);

  private static final String CONDITION = "DisruptionAllowed";
  private static final String SYNC_FAILED = "SyncFailed";

  /**
   * Computes the status.
   *
   * @param pods the pods that the PDB selects
   * @param scale the total desired replicas of their controllers; used only if {@link #needsScale}
   *     is true
   */
  static DisruptionBudgetPlan decide(
      PodDisruptionBudget budget, List<Pod> pods, int scale, Instant now) {
    int expected =
        needsScale(budget) ? scale : budget.getSpec().getMinAvailable() == null ? 0 : pods.size();
    int desired = desired(budget, expected);
    DisruptedPods disrupted = DisruptedPods.of(budget, pods, now);
    int healthy =
        (int)
            pods.stream()
                .filter(pod -> !Pods.isTerminating(pod) && Pods.isReady(pod))
                .filter(pod -> !disrupted.pending.containsKey(pod.getMetadata().getName()))
                .count();
    // Allow no disruptions while no pods are expected: the first ones may appear before the next
    // sync.
    int allowed = expected <= 0 ? 0 : Math.max(0, healthy - desired);
    PodDisruptionBudgetStatus status =
        new PodDisruptionBudgetStatusBuilder()
            .withCurrentHealthy(healthy)
            .withDesiredHealthy(desired)
            .withExpectedPods(expected)
            .withDisruptionsAllowed(allowed)
            .withDisruptedPods(disrupted.pending)
            .withObservedGeneration(budget.getMetadata().getGeneration())
            .withConditions(
                conditions(
                    budget,
                    allowed > 0,
                    allowed > 0 ? "SufficientPods" : "InsufficientPods",
                    "",
                    now))
            .build();
    return new DisruptionBudgetPlan(status, disrupted.overdue, disrupted.recheck());
  }

  /** Returns the fail-safe status, which allows no evictions, for when the pod count is unknown. */
  static PodDisruptionBudgetStatus failed(PodDisruptionBudget budget, String message, Instant now) {
    PodDisruptionBudgetStatusBuilder status =
        budget.getStatus() == null
            ? new PodDisruptionBudgetStatusBuilder()
                .withCurrentHealthy(0)
                .withDesiredHealthy(0)
                .withExpectedPods(0)
            : new PodDisruptionBudgetStatusBuilder(budget.getStatus());
    return status
        .withDisruptionsAllowed(0)
        .withConditions(conditions(budget, false, SYNC_FAILED, message, now))
        .build();
  }

  /** Returns whether the PDB is relative to the desired replicas of the pods' controllers. */
  static boolean needsScale(PodDisruptionBudget budget) {
    IntOrString minAvailable = budget.getSpec().getMinAvailable();
    return budget.getSpec().getMaxUnavailable() != null
        || (minAvailable != null && minAvailable.getIntVal() == null);
  }

  private static int desired(PodDisruptionBudget budget, int expected) {
    IntOrString maxUnavailable = budget.getSpec().getMaxUnavailable();
    if (maxUnavailable != null) {
      return Math.max(0, expected - IntOrPercent.scaled(maxUnavailable, expected, true));
    }
    IntOrString minAvailable = budget.getSpec().getMinAvailable();
    return minAvailable == null ? 0 : IntOrPercent.scaled(minAvailable, expected, true);
  }

  /** Returns the DisruptionAllowed condition and the conditions set by other clients. */
  private static List<Condition> conditions(
      PodDisruptionBudget budget, boolean allowed, String reason, String message, Instant now) {
    String value = allowed ? "True" : "False";
    List<Condition> conditions = new ArrayList<>();
    if (budget.getStatus() != null) {
      conditions.addAll(budget.getStatus().getConditions());
      conditions.removeIf(condition -> CONDITION.equals(condition.getType()));
    }
    conditions.add(
        new ConditionBuilder()
            .withType(CONDITION)
            .withStatus(value)
            .withReason(reason)
            .withMessage(message)
            .withObservedGeneration(
                reason.equals(SYNC_FAILED)
                    ? observedGeneration(budget)
                    : budget.getMetadata().getGeneration())
            .withLastTransitionTime(
                existingCondition(budget)
                    .filter(old -> value.equals(old.getStatus()))
                    .map(Condition::getLastTransitionTime)
                    .orElse(Timestamps.format(now)))
            .build());
    return conditions;
  }

  private static @Nullable Long observedGeneration(PodDisruptionBudget budget) {
    return budget.getStatus() == null ? null : budget.getStatus().getObservedGeneration();
  }

  private static Optional<Condition> existingCondition(PodDisruptionBudget budget) {
    return budget.getStatus() == null || budget.getStatus().getConditions() == null
        ? Optional.empty()
        : budget.getStatus().getConditions().stream()
            .filter(condition -> CONDITION.equals(condition.getType()))
            .findFirst();
  }

  /** The evictions that the API server has granted for pods that are not terminating yet. */
  private record DisruptedPods(Map<String, String> pending, List<Pod> overdue) {
    static DisruptedPods of(PodDisruptionBudget budget, List<Pod> pods, Instant now) {
      @Nullable Map<String, String> granted =
          budget.getStatus() == null ? null : budget.getStatus().getDisruptedPods();
      DisruptedPods out = new DisruptedPods(new LinkedHashMap<>(), new ArrayList<>());
      if (granted == null) {
        return out;
      }
      for (Pod pod : pods) {
        String name = pod.getMetadata().getName();
        String since = granted.get(name);
        if (since == null || Pods.isTerminating(pod)) {
          continue;
        }
        if (deadline(since).isBefore(now)) {
          out.overdue.add(pod);
        } else {
          out.pending.put(name, since);
        }
      }
      return out;
    }

    private static Instant deadline(String since) {
      return Timestamps.parse(since).orElse(Instant.EPOCH).plus(DELETION_TIMEOUT);
    }

    Optional<Instant> recheck() {
      return pending.values().stream().map(DisruptedPods::deadline).min(Instant::compareTo);
    }
  }
}
