package kontiki.orchestrator.controllers.job;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerExpectations;
import kontiki.orchestrator.controllers.WrittenVersionTracker;
import kontiki.orchestrator.controllers.pod.ControllerPodEventMessages;
import kontiki.orchestrator.controllers.pod.OwnedPodHandler;
import kontiki.orchestrator.controllers.pod.PodControl;
import kontiki.orchestrator.controllers.pod.PodOwnership;
import org.jspecify.annotations.Nullable;

/**
 * Runs the pods of each Job until it finishes. Level-triggered by Job key; no two workers process
 * the same key. No pod is counted twice, because each step acts only on a cache that reflects the
 * previous step.
 */
public final class JobController extends Controller {
  private static final Duration ADOPTION_DELAY = Duration.ofSeconds(1);
  private static final Duration STALE_CACHE_RETRY = Duration.ofMillis(200);
  private static final Duration MAX_REQUEUE_DELAY = ControllerExpectations.TIMEOUT.plusSeconds(1);
  private static final String NAME_ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
  private static final int NAME_SUFFIX_LENGTH = 5;

  private final Resource<Job> jobs = client.resource(Job.class);
  private final Store<Job> jobStore = cluster.jobs.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final ControllerExpectations expectations = new ControllerExpectations(clock);
  private final PodControl podControl;
  private final Events events = eventRecorder("job-controller");
  private final Random random;
  private final WrittenVersionTracker writtenVersions = new WrittenVersionTracker();
  private final JobCacheSyncGate syncGate;

  public JobController(ControllerContext context) {
    super("job", context);
    this.random = new Random(context.random().nextLong());
    this.podControl =
        new PodControl(
            client.resource(Pod.class),
            events,
            expectations,
            context.parallelizer(),
            List.of(JobPods.FINALIZER),
            ControllerPodEventMessages.standard());
    addLoop(cluster.jobs, this::reconcile);
    OrphanedJobPodCleaner orphans = new OrphanedJobPodCleaner(context, podControl);
    this.syncGate = new JobCacheSyncGate(client, podStore);
    enqueueChanges(cluster.jobs);
    cluster.pods.handler(
        new OwnedPodHandler<>(
            Job.class, jobStore, j -> j.getSpec().getSelector(), expectations, queue));
    addLoop(orphans.loop());
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Job> found = jobStore.get(key);
    if (found.isEmpty()) {
      podControl.forget(key);
      writtenVersions.forget(key);
      syncGate.forget(key);
      return null;
    }
    Job job = found.get();
    if (!EffectiveJobSpec.isManagedByThisController(job) || writtenVersions.isOutdated(job)) {
      return null;
    }
    if (JobConditions.finishedCondition(job).isPresent()) {
      cleanUpFinished(job);
      return null;
    }
    if (!syncGate.checkSynced(job)) {
      return STALE_CACHE_RETRY;
    }
    boolean expectationsSatisfied = podControl.satisfiesExpectations(job);
    List<Pod> candidates = podStore.inNamespace(job.getMetadata().getNamespace());
    PodOwnership claim = PodOwnership.of(job, job.getSpec().getSelector(), candidates);
    if (!podControl.claim(jobs, job, claim)) {
      return null;
    }
    if (!claim.adopt().isEmpty()) {
      return ADOPTION_DELAY;
    }
    JobPlan plan = JobPlan.decide(job, claim.owned(), expectationsSatisfied, clock.instant());
    podControl.warnIfLimited(job, job.getSpec(), claim.owned());
    updateStatus(job, plan.status());
    plan.release().forEach(podControl::removeFinalizers);
    throwIfPresent(syncPods(job, plan.scale()));
    // Always requeue, so that expectations that are never observed can expire.
    return plan.requeueAfter()
        .filter(d -> d.compareTo(MAX_REQUEUE_DELAY) < 0)
        .orElse(MAX_REQUEUE_DELAY);
  }

  private static void throwIfPresent(Optional<ApiException> failure) {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /** Removes the finalizers from a finished Job's pods and deletes those that are still active. */
  private void cleanUpFinished(Job job) {
    List<Pod> pods = podStore.ownedBy(job);
    pods.forEach(podControl::removeFinalizers);
    throwIfPresent(podControl.delete(job, pods.stream().filter(Pods::isActive).toList()));
  }

  private void updateStatus(Job job, JobStatus status) {
    JobStatus old = job.getStatus() == null ? new JobStatus() : job.getStatus();
    if (!JobPlan.differs(old, status)) {
      return;
    }
    Job updated = jobs.updateStatus(new JobBuilder(job).withStatus(status).build());
    writtenVersions.recordWrite(updated);
    syncGate.markSynced(job);
    recordEvents(job, old, status);
  }

  private void recordEvents(Job job, JobStatus old, JobStatus status) {
    boolean wasSuspended = JobConditions.findTrue(old, JobConditions.SUSPENDED).isPresent();
    boolean isSuspended = JobConditions.findTrue(status, JobConditions.SUSPENDED).isPresent();
    if (wasSuspended != isSuspended) {
      events.normal(
          job,
          isSuspended ? "Suspended" : "Resumed",
          isSuspended ? "Job suspended" : "Job resumed");
    }
    if (JobConditions.findTrue(status, JobConditions.COMPLETE).isPresent()) {
      Integer completions = job.getSpec().getCompletions();
      if (completions != null && orZero(status.getSucceeded()) > completions) {
        events.warning(
            job,
            "TooManySucceededPods",
            "Too many succeeded pods running after completion count reached");
      }
      events.normal(job, "Completed", "Job completed");
    }
    Optional<JobCondition> failed = JobConditions.findTrue(status, JobConditions.FAILED);
    failed.ifPresent(
        condition -> events.warning(job, condition.getReason(), condition.getMessage()));
  }

  private Optional<ApiException> syncPods(Job job, JobScalePlan scale) {
    List<Pod> create = scale.create().stream().map(this::withGeneratedName).toList();
    return podControl
        .createAndDelete(job, create, scale.delete())
        .filter(e -> !e.isNamespaceTerminating());
  }

  /** Names the pod on the client, so that a creation without a response can be checked later. */
  private Pod withGeneratedName(Pod pod) {
    StringBuilder name = new StringBuilder(pod.getMetadata().getGenerateName());
    for (int i = 0; i < NAME_SUFFIX_LENGTH; i++) {
      name.append(NAME_ALPHABET.charAt(random.nextInt(NAME_ALPHABET.length())));
    }
    return new PodBuilder(pod).editMetadata().withName(name.toString()).endMetadata().build();
  }
}
