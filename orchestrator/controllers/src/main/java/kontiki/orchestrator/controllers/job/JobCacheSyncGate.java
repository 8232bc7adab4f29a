package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * Holds back a Job that a previous leader managed until the cached Job and pods match the API
 * server. With a stale cache, a pod could be counted or created twice. Thread-safe.
 */
final class JobCacheSyncGate {
  private final Resource<Job> jobs;
  private final Resource<Pod> pods;
  private final Store<Pod> podStore;

  /** The UID of each Job known to be in sync, by key. */
  private final Map<String, String> syncedUids = new ConcurrentHashMap<>();

  JobCacheSyncGate(ApiClient client, Store<Pod> podStore) {
    this.jobs = client.resource(Job.class);
    this.pods = client.resource(Pod.class);
    this.podStore = podStore;
  }

  /**
   * Returns whether the Job may be reconciled. Queries the API server until the check passes once,
   * and never for a Job that has not started.
   */
  boolean checkSynced(Job job) {
    // Suspending a Job clears its start time, and adds a condition.
    boolean started =
        job.getStatus() != null
            && (job.getStatus().getStartTime() != null
                || !job.getStatus().getConditions().isEmpty());
    if (!started || job.getMetadata().getUid().equals(syncedUids.get(Store.key(job)))) {
      return true;
    }
    boolean synced = isCurrent(job) && arePodsCurrent(job);
    if (synced) {
      markSynced(job);
    }
    return synced;
  }

  /** Marks the Job as in sync, such as after a status update proved the cached copy current. */
  void markSynced(Job job) {
    syncedUids.put(Store.key(job), job.getMetadata().getUid());
  }

  void forget(String key) {
    syncedUids.remove(key);
  }

  private boolean isCurrent(Job job) {
    Optional<Job> live =
        jobs.inNamespace(job.getMetadata().getNamespace()).find(job.getMetadata().getName());
    return live.map(JobCacheSyncGate::version).equals(Optional.of(version(job)));
  }

  private boolean arePodsCurrent(Job job) {
    Map<String, String> labels = job.getSpec().getSelector().getMatchLabels();
    String selector =
        labels.entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(","));
    List<Pod> live =
        pods.inNamespace(job.getMetadata().getNamespace())
            .listAll(selector.isEmpty() ? ListOptions.ALL : ListOptions.labels(selector))
            .items();
    // A pod that has left the selector is still owned, until the Job is reconciled.
    List<Pod> cached =
        podStore.ownedBy(job).stream()
            .filter(pod -> LabelSelectors.matches(labels, LabelSelectors.labels(pod)))
            .toList();
    return versions(job, live).equals(versions(job, cached));
  }

  private static Map<String, String> versions(Job job, List<Pod> pods) {
    Map<String, String> out = new HashMap<>();
    for (Pod pod : pods) {
      if (Owners.isControlledBy(pod, job)) {
        out.put(pod.getMetadata().getUid(), version(pod));
      }
    }
    return out;
  }

  private static String version(HasMetadata object) {
    return object.getMetadata().getResourceVersion();
  }
}
