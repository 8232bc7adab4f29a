package kontiki.orchestrator.controllers.job;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.client.Pods;

/**
 * An immutable snapshot of a Job and its pods, including the results that the status does not count
 * yet. All decisions about the Job are based on it.
 */
final class JobState {
  final Job job;
  final EffectiveJobSpec rules;
  final JobStatus status;
  final List<Pod> pods;
  final List<Pod> active;

  /** Pods that are being deleted and have not finished. */
  final List<Pod> terminating;

  /** Indexes that succeeded. */
  final CompletionIndexSet completed;

  /** Indexes that failed permanently. */
  final CompletionIndexSet failedIndexes;

  /** For each index without an active pod, its last failed pod, which carries the failure count. */
  final Map<Integer, Pod> lastFailed;

  private final Set<String> uncountedUids = new HashSet<>();

  JobState(Job job, List<Pod> pods) {
    this.job = job;
    this.rules = new EffectiveJobSpec(job);
    this.status = job.getStatus() == null ? new JobStatus() : job.getStatus();
    this.pods = List.copyOf(pods);
    this.active = pods.stream().filter(Pods::isActive).toList();
    this.terminating =
        pods.stream().filter(pod -> Pods.isTerminating(pod) && !Pods.isFinished(pod)).toList();
    uncountedUids.addAll(uncountedSucceeded());
    uncountedUids.addAll(uncountedFailed());
    boolean indexed = rules.isIndexed();
    this.completed = indexed ? completed() : CompletionIndexSet.NONE;
    this.failedIndexes = rules.hasLimitPerIndex() ? failedIndexes() : CompletionIndexSet.NONE;
    this.lastFailed = rules.hasLimitPerIndex() ? lastFailed() : Map.of();
  }

  private int indexes() {
    return rules.completions().orElse(0);
  }

  private CompletionIndexSet completed() {
    CompletionIndexSet failed = CompletionIndexSet.parse(status.getFailedIndexes(), indexes());
    Set<Integer> more = new TreeSet<>();
    for (Pod pod : pods) {
      if (isUncounted(pod) && Pods.phase(pod).equals("Succeeded")) {
        more.add(JobPods.index(pod));
      }
    }
    more.removeIf(failed::contains);
    return CompletionIndexSet.parse(status.getCompletedIndexes(), indexes()).with(more);
  }

  private CompletionIndexSet failedIndexes() {
    Set<Integer> more = new TreeSet<>();
    for (Pod pod : pods) {
      if (isUncounted(pod) && rules.isFailed(pod) && failsIndex(pod)) {
        more.add(JobPods.index(pod));
      }
    }
    more.removeIf(completed::contains);
    return CompletionIndexSet.parse(status.getFailedIndexes(), indexes()).with(more);
  }

  private boolean failsIndex(Pod pod) {
    return switch (rules.matchFailurePolicy(pod).action()) {
      case FAIL_INDEX -> true;
      case IGNORE -> false;
      case COUNT, FAIL_JOB -> JobPods.failures(pod) >= rules.limitPerIndex();
    };
  }

  private Map<Integer, Pod> lastFailed() {
    Set<Integer> running = new HashSet<>();
    active.forEach(pod -> running.add(JobPods.index(pod)));
    Comparator<Pod> order =
        Comparator.comparing(JobPods::allFailures).thenComparing(JobPods::finishedAt);
    Map<Integer, Pod> out = new HashMap<>();
    for (Pod pod : pods) {
      int index = JobPods.index(pod);
      boolean open =
          !running.contains(index) && !completed.contains(index) && !failedIndexes.contains(index);
      if (open && JobPods.isTracked(pod) && hasValidIndex(pod) && rules.isFailed(pod)) {
        out.merge(index, pod, (a, b) -> order.compare(a, b) > 0 ? a : b);
      }
    }
    return out;
  }

  /** Returns the UIDs of the succeeded pods in {@code uncountedTerminatedPods}. */
  List<String> uncountedSucceeded() {
    UncountedTerminatedPods uncounted = status.getUncountedTerminatedPods();
    return uncounted == null || uncounted.getSucceeded() == null
        ? List.of()
        : uncounted.getSucceeded();
  }

  /** Returns the UIDs of the failed pods in {@code uncountedTerminatedPods}. */
  List<String> uncountedFailed() {
    UncountedTerminatedPods uncounted = status.getUncountedTerminatedPods();
    return uncounted == null || uncounted.getFailed() == null ? List.of() : uncounted.getFailed();
  }

  /** Returns whether the pod is listed in {@code uncountedTerminatedPods}. */
  boolean isListed(Pod pod) {
    return uncountedUids.contains(pod.getMetadata().getUid());
  }

  /** Returns whether the pod is tracked and its result is not in the status yet. */
  boolean isUncounted(Pod pod) {
    return JobPods.isTracked(pod) && !isListed(pod) && hasValidIndex(pod);
  }

  /** Returns whether the pod's index is in range. Always true for a non-indexed Job. */
  boolean hasValidIndex(Pod pod) {
    int index = JobPods.index(pod);
    return !rules.isIndexed() || (index != JobPods.NO_INDEX && index < indexes());
  }

  boolean isIgnored(Pod pod) {
    return rules.matchFailurePolicy(pod).action() == PodFailurePolicyResult.Action.IGNORE;
  }

  boolean isBeingDeleted() {
    return job.isMarkedForDeletion();
  }

  /** Returns the number of succeeded pods or indexes. */
  int succeeded() {
    if (rules.isIndexed()) {
      return completed.size();
    }
    long more =
        pods.stream()
            .filter(pod -> isUncounted(pod) && Pods.phase(pod).equals("Succeeded"))
            .count();
    return orZero(status.getSucceeded()) + uncountedSucceeded().size() + (int) more;
  }

  /** Returns the number of failed pods, excluding ignored failures. */
  int failed() {
    long more =
        pods.stream()
            .filter(pod -> isUncounted(pod) && rules.isFailed(pod) && !isIgnored(pod))
            .count();
    return orZero(status.getFailed()) + uncountedFailed().size() + (int) more;
  }
}
