package kontiki.orchestrator.controllers.job;

import static kontiki.orchestrator.controllers.OptionalFields.orDefault;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.util.OptionalInt;
import kontiki.orchestrator.client.Pods;

/** A Job's spec with Kubernetes defaults for unset fields. Pure. */
record EffectiveJobSpec(JobSpec spec, boolean isBeingDeleted) {
  private static final String THIS_CONTROLLER = "kubernetes.io/job-controller";
  private static final int DEFAULT_BACKOFF_LIMIT = 6;

  EffectiveJobSpec(Job job) {
    this(job.getSpec(), job.isMarkedForDeletion());
  }

  /** Returns false if {@code managedBy} names another controller. */
  static boolean isManagedByThisController(Job job) {
    String manager = job.getSpec().getManagedBy();
    return manager == null || manager.equals(THIS_CONTROLLER);
  }

  int parallelism() {
    return orDefault(spec.getParallelism(), 1);
  }

  /** Returns how many pods or indexes must succeed; empty for a work queue, which needs one. */
  OptionalInt completions() {
    if (spec.getCompletions() != null) {
      return OptionalInt.of(spec.getCompletions());
    }
    return spec.getParallelism() == null ? OptionalInt.of(1) : OptionalInt.empty();
  }

  boolean isIndexed() {
    return "Indexed".equals(spec.getCompletionMode()) && spec.getCompletions() != null;
  }

  boolean isSuspended() {
    return Boolean.TRUE.equals(spec.getSuspend());
  }

  boolean hasLimitPerIndex() {
    return isIndexed() && spec.getBackoffLimitPerIndex() != null;
  }

  int limitPerIndex() {
    return orDefault(spec.getBackoffLimitPerIndex(), Integer.MAX_VALUE);
  }

  int backoffLimit() {
    return orDefault(
        spec.getBackoffLimit(), hasLimitPerIndex() ? Integer.MAX_VALUE : DEFAULT_BACKOFF_LIMIT);
  }

  /** Returns whether a pod is replaced only after it has failed, not while it is terminating. */
  boolean replacesOnlyFailed() {
    return spec.getPodFailurePolicy() != null || "Failed".equals(spec.getPodReplacementPolicy());
  }

  /**
   * Returns whether a pod counts as failed. A deleted pod may never reach the Failed phase, but one
   * that goes with its Job is no failure.
   */
  boolean isFailed(Pod pod) {
    String phase = Pods.phase(pod);
    return phase.equals("Failed")
        || (!replacesOnlyFailed()
            && !isBeingDeleted
            && Pods.isTerminating(pod)
            && !phase.equals("Succeeded"));
  }

  /** Matches a failed pod against the pod failure policy. */
  PodFailurePolicyResult matchFailurePolicy(Pod pod) {
    return PodFailurePolicyResult.of(spec.getPodFailurePolicy(), pod);
  }
}
