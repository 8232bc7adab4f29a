package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Deletes each Job, after its pods, {@code ttlSecondsAfterFinished} after it finishes. Rechecks the
 * live object first, in case the TTL was extended.
 */
public final class TtlAfterFinishedController extends Controller {
  private final Resource<Job> jobs = client.resource(Job.class);
  private final Store<Job> jobStore = cluster.jobs.store();

  public TtlAfterFinishedController(ControllerContext context) {
    super("ttl-after-finished", context);
    addLoop(cluster.jobs, this::reconcile);
    enqueueChanges(cluster.jobs, job -> expiry(job).isPresent());
  }

  private @Nullable Duration reconcile(String key) {
    Duration remaining = jobStore.get(key).map(this::remainingTtl).orElse(null);
    if (remaining == null || remaining.isPositive()) {
      return remaining;
    }
    Resource<Job> namespaced = jobs.inNamespace(Store.namespaceOf(key));
    Optional<Job> live = namespaced.find(Store.nameOf(key));
    Duration liveRemaining = live.map(this::remainingTtl).orElse(null);
    if (live.isEmpty() || liveRemaining == null || liveRemaining.isPositive()) {
      return liveRemaining;
    }
    var meta = live.get().getMetadata();
    namespaced.deleteIfPresent(
        meta.getName(),
        new DeleteOptions(null, meta.getUid(), meta.getResourceVersion(), "Foreground"));
    return null;
  }

  private @Nullable Duration remainingTtl(Job job) {
    return expiry(job).map(end -> Duration.between(clock.instant(), end)).orElse(null);
  }

  /** Returns when a Job expires; empty if it is unfinished, has no TTL, or is being deleted. */
  static Optional<Instant> expiry(Job job) {
    Integer seconds = job.getSpec().getTtlSecondsAfterFinished();
    return seconds == null || job.isMarkedForDeletion()
        ? Optional.empty()
        : JobConditions.finishedCondition(job)
            .flatMap(end -> Timestamps.parse(end.getLastTransitionTime()))
            .map(end -> end.plusSeconds(seconds));
  }
}
