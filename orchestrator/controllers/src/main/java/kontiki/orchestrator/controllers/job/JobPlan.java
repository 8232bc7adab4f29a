package kontiki.orchestrator.controllers.job;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;
import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.ComposeMetadata;

/**
 * The next actions for one Job, in order: update the status, remove pod finalizers, delete pods,
 * create pods. Pure: the same input gives the same plan.
 *
 * @param requeueAfter when to reconcile again if no event arrives
 */
record JobPlan(
    JobStatus status, List<Pod> release, JobScalePlan scale, Optional<Duration> requeueAfter) {
  /**
   * Computes the plan for an unfinished Job.
   *
   * @param pods the pods that the Job owns
   * @param expectationsSatisfied whether the pod cache reflects all earlier writes
   * @param backoff how long failed pods must not be replaced, unless each index has its own limit
   */
  static JobPlan decide(
      Job job, List<Pod> pods, boolean expectationsSatisfied, Duration backoff, Instant now) {
    Map<Boolean, List<Pod>> byDisruption =
        pods.stream().collect(Collectors.partitioningBy(pod -> isDisrupted(job, pod)));
    JobState state = new JobState(job, byDisruption.getOrDefault(false, List.of()));
    Optional<JobOutcome> outcome = JobOutcome.decide(state, expectationsSatisfied, now);
    JobPodAccounting tracking = JobPodAccounting.of(state, outcome);
    JobScalePlan scale = scale(state, outcome, expectationsSatisfied, backoff, now);
    List<Pod> release = new ArrayList<>(tracking.release());
    byDisruption.getOrDefault(true, List.of()).stream()
        .filter(JobPods::isTracked)
        .forEach(release::add);
    if (outcome.isEmpty()) {
      // Surplus pods count as neither succeeded nor failed.
      scale.delete().stream().filter(JobPods::isTracked).forEach(release::add);
    }
    boolean allPodsFinished =
        expectationsSatisfied
            && state.active.isEmpty()
            && state.terminating.isEmpty()
            && tracking.release().size() < JobPodAccounting.MAX_UNCOUNTED;
    JobStatus status = status(state, tracking.status(), now);
    if (outcome.isPresent()) {
      status =
          withOutcome(
              status, outcome.get(), allPodsFinished, state.rules.completions().orElse(1) > 0, now);
    } else if (expectationsSatisfied
        && !state.isBeingDeleted()
        && !JobOutcome.hasEnoughSuccesses(state)) {
      status = withSuspendedCondition(state, status, now);
    }
    Optional<Duration> deadline =
        outcome.isPresent()
            ? Optional.empty()
            : JobOutcome.deadline(state).map(until -> Duration.between(now, until));
    Optional<Duration> requeueAfter =
        Stream.of(scale.requeueAfter(), deadline)
            .flatMap(Optional::stream)
            .min(Duration::compareTo);
    return new JobPlan(status, release, scale, requeueAfter);
  }

  /** Returns whether a pod was stopped from outside, and its Job asks not to count such pods. */
  private static boolean isDisrupted(Job job, Pod pod) {
    return "true".equals(annotations(job).get(ComposeMetadata.REPLACE_DISRUPTED_PODS))
        && Pods.isFinished(pod)
        && (Pods.isTerminating(pod)
            || Pods.condition(pod, "DisruptionTarget")
                .filter(one -> "True".equals(one.getStatus()))
                .isPresent());
  }

  private static JobScalePlan scale(
      JobState state,
      Optional<JobOutcome> outcome,
      boolean expectationsSatisfied,
      Duration backoff,
      Instant now) {
    if (!expectationsSatisfied || (outcome.isEmpty() && state.isBeingDeleted())) {
      return JobScalePlan.NONE;
    }
    return outcome.isPresent()
        ? JobScalePlan.delete(state.active)
        : JobScalePlan.decide(state, backoff, now);
  }

  private static JobStatus status(JobState state, JobStatus counted, Instant now) {
    boolean starts = counted.getStartTime() == null && !state.rules.isSuspended();
    return new JobStatusBuilder(counted)
        .withActive(state.active.size())
        .withReady((int) state.active.stream().filter(Pods::isReady).count())
        .withTerminating(state.terminating.size())
        .withStartTime(starts ? Timestamps.format(now) : counted.getStartTime())
        .build();
  }

  /** Adds the interim condition that stops the Job, and the terminal one once no pods remain. */
  private static JobStatus withOutcome(
      JobStatus status,
      JobOutcome outcome,
      boolean allPodsFinished,
      boolean needsStartTime,
      Instant now) {
    String interimType =
        outcome.success() ? JobConditions.SUCCESS_MET : JobConditions.FAILURE_TARGET;
    String terminalType = outcome.success() ? JobConditions.COMPLETE : JobConditions.FAILED;
    List<JobCondition> conditions = status.getConditions();
    if (JobConditions.findTrue(status, interimType).isEmpty()) {
      conditions =
          JobConditions.with(
              conditions,
              JobConditions.build(interimType, true, outcome.reason(), outcome.message(), now));
    }
    var uncounted = status.getUncountedTerminatedPods();
    if (!allPodsFinished
        || !uncounted.getSucceeded().isEmpty()
        || !uncounted.getFailed().isEmpty()) {
      return new JobStatusBuilder(status).withConditions(conditions).build();
    }
    JobCondition done =
        JobConditions.build(terminalType, true, outcome.reason(), outcome.message(), now);

    String start =
        status.getStartTime() == null && needsStartTime
            ? Timestamps.format(now)
            : status.getStartTime();
    return new JobStatusBuilder(status)
        .withConditions(JobConditions.with(conditions, done))
        .withStartTime(start)
        .withCompletionTime(outcome.success() ? Timestamps.format(now) : null)
        .build();
  }

  private static JobStatus withSuspendedCondition(JobState state, JobStatus status, Instant now) {
    boolean wanted = state.rules.isSuspended();
    if (JobConditions.findTrue(status, JobConditions.SUSPENDED).isPresent() == wanted) {
      return status;
    }
    JobCondition condition =
        wanted
            ? JobConditions.build(
                JobConditions.SUSPENDED, true, "JobSuspended", "Job suspended", now)
            : JobConditions.build(JobConditions.SUSPENDED, false, "JobResumed", "Job resumed", now);
    return new JobStatusBuilder(status)
        .withConditions(JobConditions.with(status.getConditions(), condition))
        .withStartTime(wanted ? null : Timestamps.format(now))
        .build();
  }

  /** Returns whether the desired status differs from the current one. */
  static boolean differs(JobStatus old, JobStatus wanted) {
    return !normalize(old).equals(normalize(wanted));
  }

  /** Normalizes a status for comparison, because the API server may omit zero values. */
  private static JobStatus normalize(JobStatus status) {
    var uncounted = status.getUncountedTerminatedPods();
    return new JobStatusBuilder(status)
        .withActive(orZero(status.getActive()))
        .withSucceeded(orZero(status.getSucceeded()))
        .withFailed(orZero(status.getFailed()))
        .withCompletedIndexes(
            status.getCompletedIndexes() == null ? "" : status.getCompletedIndexes())
        .withUncountedTerminatedPods(uncounted == null ? new UncountedTerminatedPods() : uncounted)
        .build();
  }
}
