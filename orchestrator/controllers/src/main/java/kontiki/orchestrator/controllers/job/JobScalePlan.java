package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.pod.PodCreationLimit;
import kontiki.orchestrator.controllers.pod.PodDeletionRanking;

/**
 * The pods to create or to delete for a running Job; never both at once. Pure.
 *
 * @param requeueAfter the remaining backoff before more pods may be created
 */
record JobScalePlan(List<Pod> create, List<Pod> delete, Optional<Duration> requeueAfter) {
  static final int MAX_DELETIONS_PER_SYNC = 500;

  static final JobScalePlan NONE = new JobScalePlan(List.of(), List.of(), Optional.empty());

  static JobScalePlan delete(List<Pod> pods) {
    return new JobScalePlan(
        List.of(),
        pods.subList(0, Math.min(MAX_DELETIONS_PER_SYNC, pods.size())),
        Optional.empty());
  }

  static JobScalePlan decide(JobState state, Duration backoff, Instant now) {
    if (state.rules.isSuspended()) {
      return delete(state.active);
    }
    int desired = desiredActive(state);
    List<Pod> surplus = surplus(state, Math.max(0, state.active.size() - desired));
    if (!surplus.isEmpty()) {
      return delete(surplus);
    }
    int terminating = state.rules.replacesOnlyFailed() ? state.terminating.size() : 0;
    int missing =
        Math.min(
            PodCreationLimit.allowed(state.job.getSpec(), state.active),
            desired - state.active.size() - terminating);
    if (missing <= 0) {
      return NONE;
    }
    if (state.rules.hasLimitPerIndex()) {
      return withBackoffPerIndex(state, missing, now);
    }
    if (backoff.isPositive()) {
      return new JobScalePlan(List.of(), List.of(), Optional.of(backoff));
    }
    List<Pod> create =
        state.rules.isIndexed()
            ? pendingIndexes(state, missing).stream()
                .map(index -> JobPods.build(state.rules, state.job, index, null))
                .toList()
            : Collections.nCopies(missing, JobPods.build(state.job));
    return new JobScalePlan(create, List.of(), Optional.empty());
  }

  private static int desiredActive(JobState state) {
    OptionalInt completions = state.rules.completions();
    if (completions.isEmpty()) {
      // One success means that the work queue is empty. The other pods finish, and none is
      // replaced.
      return state.succeeded() > 0 ? state.active.size() : state.rules.parallelism();
    }
    int pending = completions.getAsInt() - state.succeeded() - state.failedIndexes.size();
    return Math.max(0, Math.min(pending, state.rules.parallelism()));
  }

  /** Selects pods with an invalid, finished or duplicate index first, then the lowest ranked. */
  private static List<Pod> surplus(JobState state, int atLeast) {
    List<Pod> out = new ArrayList<>();
    List<Pod> rest = new ArrayList<>(state.active);
    if (state.rules.isIndexed()) {
      Map<Integer, List<Pod>> byIndex = new HashMap<>();
      for (Pod pod : state.active) {
        byIndex.computeIfAbsent(JobPods.index(pod), i -> new ArrayList<>()).add(pod);
      }
      byIndex.forEach((index, pods) -> {
        boolean pending =
            state.hasValidIndex(pods.get(0))
                && !state.completed.contains(index)
                && !state.failedIndexes.contains(index);
        out.addAll(PodDeletionRanking.selectForDeletion(pods, pods.size() - (pending ? 1 : 0)));
      });
      Set<String> chosen = out.stream().map(Store::key).collect(Collectors.toSet());
      rest.removeIf(pod -> chosen.contains(Store.key(pod)));
    }
    if (out.size() < atLeast) {
      out.addAll(PodDeletionRanking.selectForDeletion(rest, atLeast - out.size()));
    }
    return out;
  }

  private static List<Integer> pendingIndexes(JobState state, int count) {
    List<Pod> taken = new ArrayList<>(state.active);
    if (state.rules.replacesOnlyFailed()) {
      taken.addAll(state.terminating);
    }
    return state
        .completed
        .with(state.failedIndexes)
        .with(taken.stream().filter(state::hasValidIndex).map(JobPods::index).toList())
        .firstMissing(count, state.rules.completions().orElse(0));
  }

  /** Plans pod creations with a separate backoff for each failed index. */
  private static JobScalePlan withBackoffPerIndex(JobState state, int missing, Instant now) {
    List<Pod> create = new ArrayList<>();
    List<Duration> waits = new ArrayList<>();
    for (int index : pendingIndexes(state, missing + state.lastFailed.size())) {
      Pod last = state.lastFailed.get(index);
      Duration wait =
          last == null
              ? Duration.ZERO
              : JobBackoff.remaining(JobPods.allFailures(last) + 1, JobPods.finishedAt(last), now);
      if (wait.isPositive()) {
        waits.add(wait);
      } else if (create.size() < missing) {
        create.add(JobPods.build(state.rules, state.job, index, last));
      }
    }
    return new JobScalePlan(create, List.of(), waits.stream().min(Comparator.naturalOrder()));
  }
}
