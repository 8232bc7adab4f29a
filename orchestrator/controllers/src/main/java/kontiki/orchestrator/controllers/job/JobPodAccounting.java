package kontiki.orchestrator.controllers.job;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.Pods;

/**
 * Counts each finished pod exactly once, even if a step fails. The pod is first listed as uncounted
 * in the status, then its finalizer is removed, and then it moves from the list to the counter.
 * Pure.
 *
 * @param status the status with updated counters, which must be written first
 * @param release the pods whose finalizer is removed afterwards
 */
record JobPodAccounting(JobStatus status, List<Pod> release) {
  /** The maximum number of pods listed as uncounted, which keeps the status small. */
  static final int MAX_UNCOUNTED = 500;

  static JobPodAccounting of(JobState state, Optional<JobOutcome> outcome) {
    Set<String> withFinalizer = new HashSet<>();
    state.pods.stream()
        .filter(JobPods::isTracked)
        .forEach(pod -> withFinalizer.add(pod.getMetadata().getUid()));
    List<String> succeeded = new ArrayList<>(state.uncountedSucceeded());
    List<String> failed = new ArrayList<>(state.uncountedFailed());
    succeeded.retainAll(withFinalizer);
    failed.retainAll(withFinalizer);
    int newlySucceeded = state.uncountedSucceeded().size() - succeeded.size();
    int newlyFailed = state.uncountedFailed().size() - failed.size();
    boolean indexed = state.rules.isIndexed();
    List<Pod> release = new ArrayList<>();
    for (Pod pod : state.pods) {
      if (release.size() == MAX_UNCOUNTED) {
        break;
      }
      if (!JobPods.isTracked(pod) || !canRemoveFinalizer(state, outcome, pod)) {
        continue;
      }
      release.add(pod);
      if (!state.isUncounted(pod)) {
        continue;
      }
      if (Pods.phase(pod).equals("Succeeded")) {
        // Indexed Jobs record successes in completedIndexes, which cannot count twice.
        if (!indexed) {
          succeeded.add(pod.getMetadata().getUid());
        }
      } else if (isFailure(state, outcome, pod) && !state.isIgnored(pod)) {
        failed.add(pod.getMetadata().getUid());
      }
    }
    int total = orZero(state.status.getSucceeded()) + newlySucceeded;
    JobStatus status =
        new JobStatusBuilder(state.status)
            .withSucceeded(indexed ? state.completed.size() : total)
            .withFailed(orZero(state.status.getFailed()) + newlyFailed)
            .withUncountedTerminatedPods(new UncountedTerminatedPods(failed, succeeded))
            .withCompletedIndexes(indexed ? state.completed.toString() : null)
            .withFailedIndexes(
                state.rules.hasLimitPerIndex() ? state.failedIndexes.toString() : null)
            .build();
    return new JobPodAccounting(status, release);
  }

  private static boolean canRemoveFinalizer(JobState state, Optional<JobOutcome> outcome, Pod pod) {
    return state.isListed(pod)
        || state.isBeingDeleted()
        || outcome.isPresent()
        || Pods.phase(pod).equals("Succeeded")
        || (state.rules.isFailed(pod) && state.lastFailed.get(JobPods.index(pod)) != pod);
  }

  /** Pods that are still running when their Job fails count as failed. */
  private static boolean isFailure(JobState state, Optional<JobOutcome> outcome, Pod pod) {
    return state.rules.isFailed(pod) || outcome.filter(e -> !e.success()).isPresent();
  }
}
