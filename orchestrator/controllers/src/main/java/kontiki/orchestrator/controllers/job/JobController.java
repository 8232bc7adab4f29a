package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.Expectations;
import kontiki.orchestrator.controllers.Written;
import kontiki.orchestrator.controllers.pod.OwnedPods;
import kontiki.orchestrator.controllers.pod.PodClaim;
import kontiki.orchestrator.controllers.pod.PodControl;
import kontiki.orchestrator.controllers.pod.PodWords;
import org.jspecify.annotations.Nullable;

/**
 * Runs the pods of each Job until it finishes. Level-triggered by Job key; no two workers process
 * the same key. No pod is counted twice, because each step acts only on a cache that reflects the
 * previous step.
 */
public final class JobController implements Controller {
  private static final Duration ADOPTION = Duration.ofSeconds(1);
  private static final Duration BEHIND = Duration.ofMillis(200);
  private static final Duration EXPIRY = Expectations.EXPIRY.plusSeconds(1);
  private static final String LETTERS = "bcdfghjklmnpqrstvwxz2456789";
  private static final int SUFFIX = 5;

  private final Resource<Job> jobs;
  private final Store<Job> jobStore;
  private final Store<Pod> podStore;
  private final Expectations expectations;
  private final PodControl podControl;
  private final Events events;
  private final InstantSource clock;
  private final Random random;
  private final Written written = new Written();
  private final WorkLoop<String> loop;
  private final OrphanedPods orphans;
  private final FirstLook firstLook;

  public JobController(ControllerContext context) {
    this.jobs = context.client().resource(Job.class);
    this.jobStore = context.cluster().jobs.store();
    this.podStore = context.cluster().pods.store();
    this.clock = context.clock();
    this.random = new Random(context.random().nextLong());
    this.events = context.events().apply("job-controller");
    this.expectations = new Expectations(clock);
    this.podControl =
        new PodControl(
            context.client().resource(Pod.class),
            events,
            expectations,
            context.sideBySide(),
            List.of(JobPods.FINALIZER),
            PodWords.plain());
    WorkQueue<String> queue = new WorkQueue<>(clock);
    this.loop = context.loop("job", context.cluster().jobs, queue, this::reconcile);
    this.orphans = new OrphanedPods(context, podControl);
    this.firstLook = new FirstLook(context.client(), podStore);
    context.cluster().jobs.handler(ResourceHandler.each(job -> queue.add(Store.key(job))));
    context
        .cluster()
        .pods
        .handler(
            new OwnedPods<>(
                Job.class, jobStore, j -> j.getSpec().getSelector(), expectations, queue));
  }

  @Override
  public String name() {
    return "job";
  }

  @Override
  public List<WorkLoop<?>> loops() {
    return List.of(loop, orphans.loop());
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Job> found = jobStore.get(key);
    if (found.isEmpty()) {
      podControl.forget(key);
      written.forget(key);
      firstLook.forget(key);
      return null;
    }
    Job job = found.get();
    if (!JobRules.isOurs(job) || written.isOutdated(job)) {
      return null;
    }
    if (JobConditions.end(job).isPresent()) {
      clear(job);
      return null;
    }
    if (!firstLook.isDone(job)) {
      return BEHIND;
    }
    boolean settled = podControl.isSettled(job);
    List<Pod> candidates = podStore.inNamespace(job.getMetadata().getNamespace());
    PodClaim claim = PodClaim.of(job, job.getSpec().getSelector(), candidates);
    if (!podControl.claim(jobs, job, claim)) {
      return null;
    }
    if (!claim.adopt().isEmpty()) {
      return ADOPTION;
    }
    JobPlan plan = JobPlan.decide(job, claim.owned(), settled, clock.instant());
    podControl.warnIfLimited(job, job.getSpec(), claim.owned());
    store(job, plan.status());
    plan.release().forEach(podControl::removeFinalizers);
    check(act(key, job, plan.scale()));
    // Always requeue, so that expectations that are never observed can expire.
    return plan.again().filter(d -> d.compareTo(EXPIRY) < 0).orElse(EXPIRY);
  }

  private static void check(Optional<ApiException> failure) {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /** Removes the finalizers from a finished Job's pods and deletes those that are still active. */
  private void clear(Job job) {
    List<Pod> pods = podStore.ownedBy(job);
    pods.forEach(podControl::removeFinalizers);
    check(podControl.delete(job, pods.stream().filter(Pods::isActive).toList()));
  }

  private void store(Job job, JobStatus status) {
    JobStatus old = job.getStatus() == null ? new JobStatus() : job.getStatus();
    if (!JobPlan.differs(old, status)) {
      return;
    }
    Job answer = jobs.updateStatus(new JobBuilder(job).withStatus(status).build());
    written.wrote(answer);
    firstLook.passed(job);
    report(job, old, status);
  }

  private void report(Job job, JobStatus old, JobStatus status) {
    boolean wasSuspended = JobConditions.holding(old, JobConditions.SUSPENDED).isPresent();
    boolean isSuspended = JobConditions.holding(status, JobConditions.SUSPENDED).isPresent();
    if (wasSuspended != isSuspended) {
      events.normal(
          job,
          isSuspended ? "Suspended" : "Resumed",
          isSuspended ? "Job suspended" : "Job resumed");
    }
    if (JobConditions.holding(status, JobConditions.COMPLETE).isPresent()) {
      Integer wanted = job.getSpec().getCompletions();
      if (wanted != null && JobState.number(status.getSucceeded()) > wanted) {
        events.warning(
            job,
            "TooManySucceededPods",
            "Too many succeeded pods running after completion count reached");
      }
      events.normal(job, "Completed", "Job completed");
    }
    Optional<JobCondition> failed = JobConditions.holding(status, JobConditions.FAILED);
    failed.ifPresent(
        condition -> events.warning(job, condition.getReason(), condition.getMessage()));
  }

  private Optional<ApiException> act(String key, Job job, JobScale scale) {
    if (!scale.delete().isEmpty()) {
      expectations.expect(key, 0, scale.delete().stream().map(Store::key).toList());
      return podControl.delete(job, scale.delete());
    }
    if (!scale.create().isEmpty()) {
      expectations.expect(key, scale.create().size(), List.of());
      return podControl
          .create(job, scale.create().stream().map(this::named).toList())
          .filter(e -> !e.isNamespaceTerminating());
    }
    return Optional.empty();
  }

  /**
   * Names the pod on the client, so that the controller can check whether a creation without a
   * response succeeded.
   */
  private Pod named(Pod pod) {
    StringBuilder name = new StringBuilder(pod.getMetadata().getGenerateName());
    for (int i = 0; i < SUFFIX; i++) {
      name.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return new PodBuilder(pod).editMetadata().withName(name.toString()).endMetadata().build();
  }
}
