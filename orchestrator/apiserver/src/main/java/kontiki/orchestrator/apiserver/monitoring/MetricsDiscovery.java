package kontiki.orchestrator.apiserver.monitoring;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Builds a list of targets in the format of Prometheus' HTTP service discovery
 * (https://prometheus.io/docs/prometheus/latest/http_sd/). Not thread-safe.
 */
final class MetricsDiscovery {
  private final String authority;
  private final List<String> jobs;
  private final JsonArray groups = new JsonArray();

  /**
   * @param authority the API server's address, as Prometheus knows it
   * @param jobs the jobs to list; empty for all
   */
  MetricsDiscovery(String authority, List<String> jobs) {
    this.authority = authority;
    this.jobs = jobs;
  }

  /** Adds one target for each path of the job. */
  void add(MetricsJob job, String instance) {
    if (!jobs.isEmpty() && !jobs.contains(job.label())) {
      return;
    }
    for (String path : job.paths()) {
      JsonObject labels =
          new JsonObject()
              .put("__scheme__", "https")
              .put("__metrics_path__", MetricsTargetRoutes.path(job, instance, path))
              .put("job", job.label())
              .put("instance", instance);
      if (job.runsOnEveryNode()) {
        labels.put("node", instance);
      }
      // The rules select the kubelet's paths by this label. It also keeps the series "up" unique.
      if (job == MetricsJob.KUBELET || !path.equals(job.paths().getFirst())) {
        labels.put("metrics_path", path);
      }
      groups.append(JsonObject.of("targets", JsonArray.of(authority), "labels", labels));
    }
  }

  JsonArray groups() {
    return groups;
  }
}
