package kontiki.orchestrator.controllers.job;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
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
  private final Map<String, JobBackoff> backoffsByUid = new ConcurrentHashMap<>();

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
    cluster.jobs.handler(
        ResourceHandler.onDelete(job -> backoffsByUid.remove(job.getMetadata().getUid())));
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
      backoffsByUid.remove(job.getMetadata().getUid());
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
    // A Job that is being deleted releases no pod, so it must remove the finalizers of all.
    List<Pod> pods = job.isMarkedForDeletion() ? podStore.ownedBy(job) : claim.owned();
    Instant now = clock.instant();
    Duration backoff =
        backoffsByUid
            .computeIfAbsent(job.getMetadata().getUid(), _ -> new JobBackoff())
            .update(job, pods, now);
    JobPlan plan = JobPlan.decide(job, pods, expectationsSatisfied, backoff, now);
    podControl.warnIfLimited(job, job.getSpec(), pods);
    updateStatus(job, plan.status());
    Map<String, ApiException> stillTracked = removeFinalizers(plan.release());
    throwIfPresent(
        syncPods(job, plan.scale(), stillTracked.keySet())
            .or(() -> stillTracked.values().stream().findFirst()));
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
    Map<String, ApiException> stillTracked = removeFinalizers(pods);
    throwIfPresent(
        podControl
            .delete(job, pods.stream().filter(Pods::isActive).toList())
            .or(() -> stillTracked.values().stream().findFirst()));
  }

  /** Returns the failures by pod key. One pod must not hold up the others. */
  private Map<String, ApiException> removeFinalizers(List<Pod> pods) {
    Map<String, ApiException> failures = new LinkedHashMap<>();
    for (Pod pod : pods) {
      try {
        podControl.removeFinalizers(pod);
      } catch (ApiException e) {
        failures.put(Store.key(pod), e);
        if (e.isRetriable()) {
          // The API server is in trouble, so the rest would only wait for their timeouts.
          pods.subList(pods.indexOf(pod), pods.size())
              .forEach(rest -> failures.put(Store.key(rest), e));
          break;
        }
      }
    }
    return failures;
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

  /** A surplus pod that is still tracked would count as failed, so it is not deleted yet. */
  private Optional<ApiException> syncPods(Job job, JobScalePlan scale, Set<String> stillTracked) {
    List<Pod> create = scale.create().stream().map(this::withGeneratedName).toList();
    return podControl
        .createAndDelete(
            job,
            create,
            scale.delete().stream().filter(pod -> !stillTracked.contains(Store.key(pod))).toList())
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
