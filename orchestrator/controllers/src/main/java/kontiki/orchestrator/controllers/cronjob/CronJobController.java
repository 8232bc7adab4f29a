package kontiki.orchestrator.controllers.cronjob;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.FailureEvents;
import kontiki.orchestrator.controllers.WrittenVersionTracker;
import org.jspecify.annotations.Nullable;

/**
 * Creates one Job for each scheduled time of a CronJob. Level-triggered by CronJob key, which is
 * requeued for the next scheduled time. No two workers process the same key.
 */
public final class CronJobController extends Controller {
  private final Resource<CronJob> cronJobs = client.resource(CronJob.class);
  private final Resource<Job> jobs = client.resource(Job.class);
  private final Store<CronJob> cronJobStore = cluster.cronJobs.store();
  private final Store<Job> jobStore = cluster.jobs.store();
  private final Events events = eventRecorder("cronjob-controller");
  private final ScheduleChangeTracker scheduleChanges =
      new ScheduleChangeTracker(cluster.cronJobs, client, clock);
  private final WrittenVersionTracker writtenVersions = new WrittenVersionTracker();

  /** The name of the last Job started for each CronJob key, until the status records it. */
  private final Map<String, String> started = new ConcurrentHashMap<>();

  public CronJobController(ControllerContext context) {
    super("cronjob", context);
    addLoop(cluster.cronJobs, this::reconcile);
    enqueueChanges(cluster.cronJobs);
    cluster.jobs.handler(
        ResourceHandler.each(job ->
            Owners.controllerOf(job)
                .filter(owner -> owner.getKind().equals("CronJob"))
                .map(owner -> Store.key(job.getMetadata().getNamespace(), owner.getName()))
                .ifPresent(queue::add)));
  }

  private @Nullable Duration reconcile(String key) {
    Optional<CronJob> found = cronJobStore.get(key);
    if (found.isEmpty()) {
      writtenVersions.forget(key);
      started.remove(key);
      return null;
    }
    CronJob cronJob = found.get();
    if (writtenVersions.isOutdated(cronJob)) {
      return null;
    }
    CronJobPlan plan =
        CronJobPlan.decide(
            cronJob,
            jobsOf(key, cronJob),
            due -> scheduleChanges.hasChangedAfter(cronJob, due),
            clock.instant());
    plan.events().forEach(event -> event.record(events, cronJob));
    plan.replace().forEach(job -> delete(cronJob, job));
    CronJobStatus status = plan.status();
    if (plan.start().isPresent()) {
      Optional<Job> job;
      try {
        job = start(key, cronJob, plan.start().get());
      } catch (ApiException e) {
        updateStatus(cronJob, status); // Jobs still finish while new ones are refused.
        throw e;
      }
      if (job.isEmpty()) {
        return null;
      }
      status = withStarted(cronJob, plan, job.get());
    }
    updateStatus(cronJob, status);
    started.remove(key);
    plan.expired().forEach(job -> delete(cronJob, job));
    return plan.requeueAfter().orElse(null);
  }

  /** Returns a CronJob's Jobs, reading expected but uncached ones from the API server. */
  private List<Job> jobsOf(String key, CronJob cronJob) {
    List<Job> out = new ArrayList<>(jobStore.ownedBy(cronJob));
    out.removeIf(job -> !Owners.isControlledBy(job, cronJob));
    Set<String> names = new LinkedHashSet<>();
    if (cronJob.getStatus() != null) {
      cronJob.getStatus().getActive().stream().map(ObjectReference::getName).forEach(names::add);
    }
    Optional.ofNullable(started.get(key)).ifPresent(names::add);
    out.forEach(job -> names.remove(job.getMetadata().getName()));
    for (String name : names) {
      jobs.inNamespace(cronJob.getMetadata().getNamespace())
          .find(name)
          .filter(job -> Owners.isControlledBy(job, cronJob))
          .ifPresent(out::add);
    }
    return out;
  }

  /** Creates a Job or returns the existing one. Returns empty if the namespace is terminating. */
  private Optional<Job> start(String key, CronJob cronJob, Job job) {
    String name = job.getMetadata().getName();
    started.put(key, name);
    try {
      Job created = jobs.create(job);
      events.normal(cronJob, "SuccessfulCreate", "Created job " + name);
      return Optional.of(created);
    } catch (ApiException e) {
      if (e.isAlreadyExists()) {
        return Optional.of(jobs.inNamespace(job.getMetadata().getNamespace()).get(name));
      }
      if (e.isNamespaceTerminating()) {
        return Optional.empty();
      }
      FailureEvents.warn(
          events, cronJob, "FailedCreate", "Error creating job: " + e.getMessage(), e);
      throw e;
    }
  }

  private static CronJobStatus withStarted(CronJob cronJob, CronJobPlan plan, Job job) {
    Set<String> replaced = new LinkedHashSet<>();
    plan.replace().forEach(old -> replaced.add(old.getMetadata().getUid()));
    List<ObjectReference> active = new ArrayList<>(plan.status().getActive());
    active.removeIf(reference -> replaced.contains(reference.getUid()));
    if (Owners.isControlledBy(job, cronJob)) {
      active.add(ScheduledJobs.reference(job));
    }
    return new CronJobStatusBuilder(plan.status())
        .withActive(active)
        .withLastScheduleTime(
            plan.start().flatMap(ScheduledJobs::scheduledTime).map(Timestamps::format).orElse(null))
        .build();
  }

  private void updateStatus(CronJob cronJob, CronJobStatus status) {
    CronJobStatus old = cronJob.getStatus() == null ? new CronJobStatus() : cronJob.getStatus();
    if (!status.equals(old)) {
      writtenVersions.recordWrite(
          cronJobs.updateStatus(new CronJobBuilder(cronJob).withStatus(status).build()));
    }
  }

  private void delete(CronJob cronJob, Job job) {
    String name = job.getMetadata().getName();
    try {
      DeleteOptions options =
          DeleteOptions.ofUid(job.getMetadata().getUid()).propagating("Background");
      if (jobs.inNamespace(job.getMetadata().getNamespace()).deleteIfPresent(name, options)) {
        events.normal(cronJob, "SuccessfulDelete", "Deleted job " + name);
      }
    } catch (ApiException e) {
      FailureEvents.warn(events, cronJob, "FailedDelete", "Deleted job: " + e.getMessage(), e);
      throw e;
    }
  }
}
