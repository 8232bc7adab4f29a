package kontiki.orchestrator.controllers.objectmetrics;

import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Informer.RequestCounts;
import kontiki.orchestrator.controllers.ControllerSharedInformers;

/**
 * Renders the {@code kube_*} series with the names and labels of kube-state-metrics. It keeps
 * nothing between scrapes. Thread-safe.
 */
final class ObjectMetrics {
  private final List<KindMetrics<?>> kinds;

  ObjectMetrics(ControllerSharedInformers cluster) {
    kinds =
        List.of(
            ClusterResourceMetrics.nodes(cluster.nodes),
            ClusterResourceMetrics.namespaces(cluster.namespaces),
            ClusterResourceMetrics.quotas(cluster.resourceQuotas),
            ClusterResourceMetrics.volumes(cluster.volumes),
            ClusterResourceMetrics.volumeClaims(cluster.volumeClaims),
            WorkloadMetrics.deployments(cluster.deployments),
            WorkloadMetrics.replicaSets(cluster.replicaSets),
            WorkloadMetrics.statefulSets(cluster.statefulSets),
            WorkloadMetrics.daemonSets(cluster.daemonSets),
            WorkloadMetrics.jobs(cluster.jobs),
            WorkloadMetrics.cronJobs(cluster.cronJobs),
            WorkloadMetrics.autoscalers(cluster.autoscalers),
            WorkloadMetrics.disruptionBudgets(cluster.disruptionBudgets),
            PodMetrics.pods(cluster.pods));
  }

  /** Writes the page in the Prometheus text format. */
  void write(Writer out) throws IOException {
    Samples skipped = new Samples();
    for (KindMetrics<?> kind : kinds) {
      skipped.add(kind.write(out), "resource", kind.informer().name());
    }
    write(
        out,
        "kontiki_object_metrics_skipped_objects",
        "Objects whose series are missing or out of date.",
        skipped);
    write(
        out,
        "kube_state_metrics_list_total",
        "List requests of the informers.",
        requests(Informer::listCounts));
    write(
        out,
        "kube_state_metrics_watch_total",
        "Watch requests of the informers.",
        requests(Informer::watchCounts));
    Samples shards = new Samples();
    shards.add(1);
    write(
        out, "kube_state_metrics_total_shards", "Always 1: the leader serves all objects.", shards);
    Samples ordinal = new Samples();
    ordinal.add(0, "shard_ordinal", "0");
    write(out, "kube_state_metrics_shard_ordinal", "Always 0: there is one shard.", ordinal);
  }

  private static void write(Writer out, String name, String help, Samples samples)
      throws IOException {
    Samples.writeHeader(out, name, help);
    samples.write(out, name, "");
  }

  private Samples requests(Function<Informer<?>, RequestCounts> verb) {
    Samples samples = new Samples();
    for (KindMetrics<?> kind : kinds) {
      RequestCounts counts = verb.apply(kind.informer());
      String resource = kind.informer().name();
      samples.add((double) counts.successes(), "resource", resource, "result", "success");
      samples.add((double) counts.errors(), "resource", resource, "result", "error");
    }
    return samples;
  }
}
