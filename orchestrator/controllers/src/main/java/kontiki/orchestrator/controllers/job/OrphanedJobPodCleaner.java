package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.Optional;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.controllers.pod.PodControl;
import org.jspecify.annotations.Nullable;

/**
 * Removes the tracking finalizer from pods whose Job is gone, which could otherwise never be
 * deleted. Level-triggered by pod key.
 */
final class OrphanedJobPodCleaner {
  private final Resource<Job> jobs;
  private final Store<Job> jobStore;
  private final Store<Pod> podStore;
  private final PodControl podControl;
  private final WorkLoop<String> loop;

  OrphanedJobPodCleaner(ControllerContext context, PodControl podControl) {
    ControllerSharedInformers cluster = context.cluster();
    this.jobs = context.client().resource(Job.class);
    this.jobStore = cluster.jobs.store();
    this.podStore = cluster.pods.store();
    this.podControl = podControl;
    WorkQueue<String> queue = new WorkQueue<>(context.clock());
    this.loop = context.loop("job-orphans", cluster.pods, queue, this::reconcile);
    cluster.pods.handler(
        ResourceHandler.each(pod -> {
          if (JobPods.isTracked(pod) && !hasCachedJob(pod)) {
            queue.add(Store.key(pod));
          }
        }));
    cluster.jobs.handler(
        ResourceHandler.each(job -> {
          if (jobStore.get(Store.key(job)).isEmpty()) {
            podStore.ownedBy(job).forEach(pod -> queue.add(Store.key(pod)));
          }
        }));
  }

  WorkLoop<String> loop() {
    return loop;
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Pod> pod = podStore.get(key).filter(JobPods::isTracked);
    if (pod.isPresent() && !hasCachedJob(pod.get()) && !hasLiveJob(pod.get())) {
      podControl.removeFinalizers(pod.get());
    }
    return null;
  }

  /** Checks with the API server, because a new Job may not be cached yet. */
  private boolean hasLiveJob(Pod pod) {
    return reference(pod)
        .flatMap(owner ->
            jobs.inNamespace(pod.getMetadata().getNamespace())
                .find(owner.getName())
                .filter(job -> job.getMetadata().getUid().equals(owner.getUid())))
        .isPresent();
  }

  private boolean hasCachedJob(Pod pod) {
    return reference(pod)
        .flatMap(owner -> jobStore.get(pod.getMetadata().getNamespace(), owner.getName()))
        .filter(job -> Owners.isControlledBy(pod, job))
        .isPresent();
  }

  private static Optional<OwnerReference> reference(Pod pod) {
    return Owners.controllerOf(pod).filter(owner -> owner.getKind().equals("Job"));
  }
}
