package kontiki.orchestrator.controllers.job;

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
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;

/**
 * The next actions for one Job, in order: update the status, remove pod finalizers, delete pods,
 * create pods. Pure: the same input gives the same plan.
 *
 * @param again when to reconcile again if no event arrives
 */
record JobPlan(JobStatus status, List<Pod> release, JobScale scale, Optional<Duration> again) {
  /**
   * Computes the plan for an unfinished Job.
   *
   * @param pods the pods that the Job owns
   * @param settled whether the pod cache reflects all earlier writes
   */
  static JobPlan decide(Job job, List<Pod> pods, boolean settled, Instant now) {
    JobState state = new JobState(job, pods);
    Optional<JobEnd> end = JobEnd.decide(state, settled, now);
    JobTracking tracking = JobTracking.of(state, end);
    JobScale scale = scale(state, end, settled, now);
    List<Pod> release = new ArrayList<>(tracking.release());
    if (end.isEmpty()) {
      // Surplus pods count as neither succeeded nor failed.
      scale.delete().stream().filter(JobPods::isTracked).forEach(release::add);
    }
    boolean over =
        settled
            && state.active.isEmpty()
            && state.terminating.isEmpty()
            && tracking.release().size() < JobTracking.MAX_UNCOUNTED;
    JobStatus status = status(state, tracking.status(), now);
    if (end.isPresent()) {
      status = ended(status, end.get(), over, now);
    } else if (settled && !state.isEnding()) {
      status = suspended(state, status, now);
    }
    Optional<Duration> deadline =
        end.isPresent()
            ? Optional.empty()
            : JobEnd.deadline(state).map(until -> Duration.between(now, until));
    Optional<Duration> again =
        Stream.of(scale.later(), deadline).flatMap(Optional::stream).min(Duration::compareTo);
    return new JobPlan(status, release, scale, again);
  }

  private static JobScale scale(
      JobState state, Optional<JobEnd> end, boolean settled, Instant now) {
    if (!settled || (end.isEmpty() && state.isEnding())) {
      return JobScale.NONE;
    }
    return end.isPresent() ? JobScale.delete(state.active) : JobScale.decide(state, now);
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

  /**
   * Adds the interim condition that stops the Job, and the terminal condition once no pods are
   * left.
   */
  private static JobStatus ended(JobStatus status, JobEnd end, boolean over, Instant now) {
    String first = end.success() ? JobConditions.SUCCESS_MET : JobConditions.FAILURE_TARGET;
    String last = end.success() ? JobConditions.COMPLETE : JobConditions.FAILED;
    List<JobCondition> conditions = status.getConditions();
    if (JobConditions.holding(status, first).isEmpty()) {
      conditions =
          JobConditions.with(
              conditions, JobConditions.make(first, true, end.reason(), end.message(), now));
    }
    var uncounted = status.getUncountedTerminatedPods();
    if (!over || !uncounted.getSucceeded().isEmpty() || !uncounted.getFailed().isEmpty()) {
      return new JobStatusBuilder(status).withConditions(conditions).build();
    }
    JobCondition done = JobConditions.make(last, true, end.reason(), end.message(), now);
    String start = status.getStartTime();
    return new JobStatusBuilder(status)
        .withConditions(JobConditions.with(conditions, done))
        .withStartTime(start == null ? Timestamps.format(now) : start)
        .withCompletionTime(end.success() ? Timestamps.format(now) : null)
        .build();
  }

  private static JobStatus suspended(JobState state, JobStatus status, Instant now) {
    boolean wanted = state.rules.isSuspended();
    if (JobConditions.holding(status, JobConditions.SUSPENDED).isPresent() == wanted) {
      return status;
    }
    JobCondition condition =
        wanted
            ? JobConditions.make(
                JobConditions.SUSPENDED, true, "JobSuspended", "Job suspended", now)
            : JobConditions.make(JobConditions.SUSPENDED, false, "JobResumed", "Job resumed", now);
    return new JobStatusBuilder(status)
        .withConditions(JobConditions.with(status.getConditions(), condition))
        .withStartTime(wanted ? status.getStartTime() : Timestamps.format(now))
        .build();
  }

  /** Returns whether the desired status differs from the current one. */
  static boolean differs(JobStatus old, JobStatus wanted) {
    return !comparable(old).equals(comparable(wanted));
  }

  /** Normalizes a status for comparison, because the API server may omit zero values. */
  private static JobStatus comparable(JobStatus status) {
    var uncounted = status.getUncountedTerminatedPods();
    return new JobStatusBuilder(status)
        .withActive(JobState.number(status.getActive()))
        .withSucceeded(JobState.number(status.getSucceeded()))
        .withFailed(JobState.number(status.getFailed()))
        .withCompletedIndexes(
            status.getCompletedIndexes() == null ? "" : status.getCompletedIndexes())
        .withUncountedTerminatedPods(uncounted == null ? new UncountedTerminatedPods() : uncounted)
        .build();
  }
}
