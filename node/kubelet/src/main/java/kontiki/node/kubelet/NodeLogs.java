package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.logexport.LogExporter;
import kontiki.node.kubelet.logs.ContainerLogManager;
import kontiki.node.kubelet.logs.ContainerLogStore;
import kontiki.node.kubelet.logs.NamespaceUidResolver;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.PidLogImageLimits;
import kontiki.node.kubelet.task.PeriodicTasks;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Store;

/** Owns what stores, rotates and exports the logs of containers. */
final class NodeLogs implements AutoCloseable {
  final ContainerLogStore store;
  final ContainerLogManager manager;

  private final Supplier<List<Pod>> activePods;
  private final NamespaceUidResolver namespaceUids;
  private final LogExporter exporter;

  /**
   * What the logs need to know about the cluster. The suppliers are not called before the start.
   */
  record Cluster(
      Supplier<List<Pod>> activePods,
      Supplier<Optional<Node>> node,
      Store<Service> services,
      EventRecorder events) {}

  NodeLogs(KubeletConfig config, PodPaths paths, Kubelet.Dependencies deps, Cluster cluster)
      throws IOException {
    PidLogImageLimits limits = config.settings().limits();
    activePods = cluster.activePods();
    store = ContainerLogStore.open(paths, limits.logArchive(), deps.clock());
    manager = new ContainerLogManager(store, deps.runtime(), limits);
    namespaceUids = new NamespaceUidResolver(store, deps.client(), activePods, deps.clock());
    exporter =
        new LogExporter(
            LogExporter.Dependencies.of(config, store, cluster.services(), deps.clock()),
            deps.client(),
            cluster.events(),
            cluster.node());
  }

  void start(PeriodicTasks tasks) {
    tasks.repeat("log-rotation", () -> manager.sync(activePods.get()));
    tasks.repeat("namespace-uids", namespaceUids::sync);
    tasks.repeat("log-export-secret", exporter::watchSecret);
    tasks.repeat("log-export", exporter::sync);
  }

  void writeMetrics(MetricsWriter out) {
    store.writeMetrics(out);
    exporter.writeMetrics(out);
  }

  @Override
  public void close() {
    exporter.close();
  }
}
