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
import kontiki.orchestrator.controllers.pod.CreationLimit;
import kontiki.orchestrator.controllers.pod.PodRanking;

/**
 * The pods to create or to delete for a running Job; never both at once. Pure.
 *
 * @param later the remaining backoff before more pods may be created
 */
record JobScale(List<Pod> create, List<Pod> delete, Optional<Duration> later) {
  static final int BURST = 500;

  static final JobScale NONE = new JobScale(List.of(), List.of(), Optional.empty());

  static JobScale delete(List<Pod> pods) {
    return new JobScale(List.of(), pods.subList(0, Math.min(BURST, pods.size())), Optional.empty());
  }

  static JobScale decide(JobState state, Instant now) {
    if (state.rules.isSuspended()) {
      return delete(state.active);
    }
    int wanted = wanted(state);
    List<Pod> surplus = surplus(state, Math.max(0, state.active.size() - wanted));
    if (!surplus.isEmpty()) {
      return delete(surplus);
    }
    int ending = state.rules.replacesOnlyFailed() ? state.terminating.size() : 0;
    int missing =
        Math.min(
            CreationLimit.allowed(state.job.getSpec(), state.active),
            wanted - state.active.size() - ending);
    if (missing <= 0) {
      return NONE;
    }
    if (state.rules.hasLimitPerIndex()) {
      return eachIndexOnItsOwn(state, missing, now);
    }
    Duration wait = JobBackoff.left(state.pods, now);
    if (wait.isPositive()) {
      return new JobScale(List.of(), List.of(), Optional.of(wait));
    }
    List<Pod> create =
        state.rules.isIndexed()
            ? openIndexes(state, missing).stream()
                .map(index -> JobPods.make(state.rules, state.job, index, null))
                .toList()
            : Collections.nCopies(missing, JobPods.make(state.job));
    return new JobScale(create, List.of(), Optional.empty());
  }

  private static int wanted(JobState state) {
    OptionalInt completions = state.rules.completions();
    if (completions.isEmpty()) {
      // One success means that the work queue is empty. The other pods finish, and none is
      // replaced.
      return state.succeeded() > 0 ? state.active.size() : state.rules.parallelism();
    }
    int open = completions.getAsInt() - state.succeeded() - state.failedIndexes.size();
    return Math.max(0, Math.min(open, state.rules.parallelism()));
  }

  /**
   * Selects pods to delete: first those with an invalid, finished or duplicate index, then the
   * lowest ranked.
   */
  private static List<Pod> surplus(JobState state, int atLeast) {
    List<Pod> out = new ArrayList<>();
    List<Pod> rest = new ArrayList<>(state.active);
    if (state.rules.isIndexed()) {
      Map<Integer, List<Pod>> byIndex = new HashMap<>();
      for (Pod pod : state.active) {
        byIndex.computeIfAbsent(JobPods.index(pod), i -> new ArrayList<>()).add(pod);
      }
      byIndex.forEach((index, pods) -> {
        boolean open =
            state.belongs(pods.get(0))
                && !state.completed.contains(index)
                && !state.failedIndexes.contains(index);
        out.addAll(PodRanking.choose(pods, List.of(), pods.size() - (open ? 1 : 0)));
      });
      Set<String> chosen = out.stream().map(Store::key).collect(Collectors.toSet());
      rest.removeIf(pod -> chosen.contains(Store.key(pod)));
    }
    if (out.size() < atLeast) {
      out.addAll(PodRanking.choose(rest, List.of(), atLeast - out.size()));
    }
    return out;
  }

  private static List<Integer> openIndexes(JobState state, int count) {
    List<Pod> taken = new ArrayList<>(state.active);
    if (state.rules.replacesOnlyFailed()) {
      taken.addAll(state.terminating);
    }
    return state
        .completed
        .with(state.failedIndexes)
        .with(taken.stream().filter(state::belongs).map(JobPods::index).toList())
        .lacking(count, state.rules.completions().orElse(0));
  }

  /** Plans pod creations with a separate backoff for each failed index. */
  private static JobScale eachIndexOnItsOwn(JobState state, int missing, Instant now) {
    List<Pod> create = new ArrayList<>();
    List<Duration> waits = new ArrayList<>();
    for (int index : openIndexes(state, missing + state.lastFailed.size())) {
      Pod last = state.lastFailed.get(index);
      Duration wait =
          last == null
              ? Duration.ZERO
              : JobBackoff.left(JobPods.allFailures(last) + 1, JobPods.finishedAt(last), now);
      if (wait.isPositive()) {
        waits.add(wait);
      } else if (create.size() < missing) {
        create.add(JobPods.make(state.rules, state.job, index, last));
      }
    }
    return new JobScale(create, List.of(), waits.stream().min(Comparator.naturalOrder()));
  }
}
