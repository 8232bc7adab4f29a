package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicy;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicyRule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;

/**
 * The outcome of a Job, with Kubernetes' reason and message. Once recorded, it never changes. Pure.
 */
record JobEnd(boolean success, String reason, String message) {
  /**
   * Returns the outcome, if there is one yet. Failure takes precedence over success.
   *
   * @param settled whether the pod cache reflects all earlier writes
   */
  static Optional<JobEnd> decide(JobState state, boolean settled, Instant now) {
    return stored(state, JobConditions.SUCCESS_MET)
        .or(() -> stored(state, JobConditions.FAILURE_TARGET))
        .or(() -> byFailurePolicy(state))
        .or(() -> byLimits(state, now))
        .or(() -> byIndexes(state))
        .or(() -> bySuccessPolicy(state))
        .or(() -> settled ? byCompletions(state) : Optional.empty());
  }

  private static Optional<JobEnd> stored(JobState state, String type) {
    return JobConditions.holding(state.status, type)
        .map(c -> {
          String reason = c.getReason() == null ? "" : c.getReason();
          String message = c.getMessage() == null ? "" : c.getMessage();
          return new JobEnd(type.equals(JobConditions.SUCCESS_MET), reason, message);
        });
  }

  private static JobEnd failure(String reason, String message) {
    return new JobEnd(false, reason, message);
  }

  private static Optional<JobEnd> byFailurePolicy(JobState state) {
    return state.pods.stream()
        .filter(state.rules::isFailed)
        .map(state.rules::verdict)
        .filter(verdict -> verdict.action() == FailureVerdict.Action.FAIL_JOB)
        .findFirst()
        .map(verdict -> failure("PodFailurePolicy", verdict.message()));
  }

  private static Optional<JobEnd> byLimits(JobState state, Instant now) {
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
            || JobConditions.holding(state.status, JobConditions.SUSPENDED).isPresent();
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
                .mapToInt(JobState::number)
                .sum();
      }
    }
    return sum;
  }

  private static Optional<JobEnd> byIndexes(JobState state) {
    int failed = state.failedIndexes.size();
    Integer most = state.rules.spec().getMaxFailedIndexes();
    if (most != null && failed > most) {
      return Optional.of(
          failure(
              "MaxFailedIndexesExceeded",
              "Job has exceeded the specified maximal number of failed indexes"));
    }
    int over = failed + state.completed.size();
    return failed > 0 && over >= state.rules.completions().orElse(0)
        ? Optional.of(failure("FailedIndexes", "Job has failed indexes"))
        : Optional.empty();
  }

  private static Optional<JobEnd> bySuccessPolicy(JobState state) {
    SuccessPolicy policy = state.rules.spec().getSuccessPolicy();
    if (policy == null || state.completed.isEmpty()) {
      return Optional.empty();
    }
    for (int i = 0; i < policy.getRules().size(); i++) {
      if (isMet(policy.getRules().get(i), state)) {
        return Optional.of(new JobEnd(true, "SuccessPolicy", "Matched rules at index " + i));
      }
    }
    return Optional.empty();
  }

  private static boolean isMet(SuccessPolicyRule rule, JobState state) {
    Integer count = rule.getSucceededCount();
    if (rule.getSucceededIndexes() == null) {
      return count != null && state.completed.size() >= count;
    }
    IndexRanges wanted =
        IndexRanges.parse(rule.getSucceededIndexes(), state.rules.completions().orElse(0));
    int met = wanted.common(state.completed);
    return !wanted.isEmpty() && met >= (count == null ? wanted.size() : count);
  }

  private static Optional<JobEnd> byCompletions(JobState state) {
    OptionalInt completions = state.rules.completions();
    boolean reached =
        completions.isPresent()
            ? state.succeeded() >= completions.getAsInt()
            : state.succeeded() > 0;
    return reached && state.active.isEmpty()
        ? Optional.of(
            new JobEnd(true, "CompletionsReached", "Reached expected number of succeeded pods"))
        : Optional.empty();
  }
}
