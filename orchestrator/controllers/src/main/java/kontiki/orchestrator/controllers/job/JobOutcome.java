package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicy;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicyRule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.OptionalFields;

/** A Job's outcome, with Kubernetes' reason and message. It is final once recorded. Pure. */
record JobOutcome(boolean success, String reason, String message) {
  /**
   * Returns the outcome, if there is one yet. Failure takes precedence over success.
   *
   * @param expectationsSatisfied whether the pod cache reflects all earlier writes
   */
  static Optional<JobOutcome> decide(JobState state, boolean expectationsSatisfied, Instant now) {
    return stored(state, JobConditions.SUCCESS_MET)
        .or(() -> stored(state, JobConditions.FAILURE_TARGET))
        .or(() -> byFailurePolicy(state))
        .or(() -> byLimits(state, now))
        .or(() -> byIndexes(state))
        .or(() -> bySuccessPolicy(state))
        .or(() -> expectationsSatisfied ? byCompletions(state) : Optional.empty());
  }

  private static Optional<JobOutcome> stored(JobState state, String type) {
    return JobConditions.findTrue(state.status, type)
        .map(c -> {
          String reason = c.getReason() == null ? "" : c.getReason();
          String message = c.getMessage() == null ? "" : c.getMessage();
          return new JobOutcome(type.equals(JobConditions.SUCCESS_MET), reason, message);
        });
  }

  private static JobOutcome failure(String reason, String message) {
    return new JobOutcome(false, reason, message);
  }

  /**
   * A pod that was deleted as surplus, or for a suspension, has no finalizer and does not count.
   */
  private static Optional<JobOutcome> byFailurePolicy(JobState state) {
    return state.pods.stream()
        .filter(pod -> JobPods.isTracked(pod) || !Pods.isTerminating(pod))
        .filter(state.rules::isFailed)
        .map(state.rules::matchFailurePolicy)
        .filter(result -> result.action() == PodFailurePolicyResult.Action.FAIL_JOB)
        .findFirst()
        .map(result -> failure("PodFailurePolicy", result.message()));
  }

  private static Optional<JobOutcome> byLimits(JobState state, Instant now) {
    int limit = state.rules.backoffLimit();
    boolean restarted =
        "OnFailure".equals(state.rules.spec().getTemplate().getSpec().getRestartPolicy())
            && restarts(state) >= Math.max(1, limit);
    if (state.failed() > limit || restarted) {
      return Optional.of(
          failure("BackoffLimitExceeded", "Job has reached the specified backoff limit"));
    }
    return deadline(state)
        .filter(deadline -> !now.isBefore(deadline))
        .map(d -> failure("DeadlineExceeded", "Job was active longer than specified deadline"));
  }

  /** Returns the Job's active deadline. Time spent suspended does not count. */
  static Optional<Instant> deadline(JobState state) {
    Long seconds = state.rules.spec().getActiveDeadlineSeconds();
    boolean paused =
        state.rules.isSuspended()
            || JobConditions.findTrue(state.status, JobConditions.SUSPENDED).isPresent();
    return seconds == null || paused
        ? Optional.empty()
        : Timestamps.parse(state.status.getStartTime())
            .map(start -> Timestamps.plusSeconds(start, seconds));
  }

  private static int restarts(JobState state) {
    int sum = 0;
    for (Pod pod : state.pods) {
      if (!Pods.isFinished(pod) && pod.getStatus() != null) {
        sum +=
            Stream.of(
                    pod.getStatus().getContainerStatuses(),
                    pod.getStatus().getInitContainerStatuses())
                .flatMap(List::stream)
                .map(ContainerStatus::getRestartCount)
                .mapToInt(OptionalFields::orZero)
                .sum();
      }
    }
    return sum;
  }

  private static Optional<JobOutcome> byIndexes(JobState state) {
    int failed = state.failedIndexes.size();
    Integer maxFailedIndexes = state.rules.spec().getMaxFailedIndexes();
    if (maxFailedIndexes != null && failed > maxFailedIndexes) {
      return Optional.of(
          failure(
              "MaxFailedIndexesExceeded",
              "Job has exceeded the specified maximal number of failed indexes"));
    }
    int finished = failed + state.completed.size();
    return failed > 0 && finished >= state.rules.completions().orElse(0)
        ? Optional.of(failure("FailedIndexes", "Job has failed indexes"))
        : Optional.empty();
  }

  private static Optional<JobOutcome> bySuccessPolicy(JobState state) {
    SuccessPolicy policy = state.rules.spec().getSuccessPolicy();
    if (policy == null || state.completed.isEmpty()) {
      return Optional.empty();
    }
    for (int i = 0; i < policy.getRules().size(); i++) {
      if (isMet(policy.getRules().get(i), state)) {
        return Optional.of(new JobOutcome(true, "SuccessPolicy", "Matched rules at index " + i));
      }
    }
    return Optional.empty();
  }

  private static boolean isMet(SuccessPolicyRule rule, JobState state) {
    Integer count = rule.getSucceededCount();
    if (rule.getSucceededIndexes() == null) {
      return count != null && state.completed.size() >= count;
    }
    CompletionIndexSet wanted =
        CompletionIndexSet.parse(rule.getSucceededIndexes(), state.rules.completions().orElse(0));
    int met = wanted.intersectionSize(state.completed);
    return !wanted.isEmpty() && met >= (count == null ? wanted.size() : count);
  }

  /** Returns whether the Job succeeds as soon as it has no active pods. */
  static boolean hasEnoughSuccesses(JobState state) {
    return state.succeeded() >= state.rules.completions().orElse(1);
  }

  private static Optional<JobOutcome> byCompletions(JobState state) {
    return hasEnoughSuccesses(state) && state.active.isEmpty()
        ? Optional.of(
            new JobOutcome(true, "CompletionsReached", "Reached expected number of succeeded pods"))
        : Optional.empty();
  }
}
