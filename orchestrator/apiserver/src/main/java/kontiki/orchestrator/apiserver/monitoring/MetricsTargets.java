package kontiki.orchestrator.apiserver.monitoring;

import java.util.List;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.ApiServerConfiguration;
import kontiki.orchestrator.apiserver.http.NonResourceRoutes;
import kontiki.orchestrator.apiserver.http.RequestDispatcher;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;

/** Wires together the discovery, relaying and publishing of metrics targets. Thread-safe. */
public final class MetricsTargets implements AutoCloseable {
  private final MetricsTargetSettings settings;
  private final MetricsTargetDirectory directory;
  private final MetricsTargetPublisher publisher;
  private final MetricsClients clients;

  /**
   * @param advertised the API server's advertised IP address
   */
  public MetricsTargets(
      ApiServerConfiguration configuration, ResourceRegistry registry, String advertised) {
    this.settings = configuration.diagnostics().metrics();
    int port = configuration.serving().listen().getFirst().getPort();
    this.directory =
        new MetricsTargetDirectory(
            registry, ControlPlaneTargets.of(IpAddresses.canonical(advertised), port, settings));
    this.publisher = new MetricsTargetPublisher(registry, directory);
    this.clients = new MetricsClients(configuration);
  }

  /** Returns the handler of {@code /metrics/targets} and the paths below it. */
  public RequestDispatcher.PathRoute routes(KubeletConnector kubelets, NonResourceRoutes ownPaths) {
    return new MetricsTargetRoutes(directory, clients, kubelets, ownPaths, settings.proxyPort());
  }

  /** Returns the handler of the facts of pods, which come from the same components. */
  public RequestDispatcher.PathRoute podFacts(
      ResourceRegistry registry, KubeletConnector kubelets) {
    return new PodFactsRoute(registry, kubelets, clients, settings.proxyPort());
  }

  /**
   * Updates the objects that describe the targets. The API server's Lease must exist, and also gets
   * the problems of its configuration files.
   */
  public void publish(List<String> fileProblems) {
    publisher.maintain(fileProblems);
  }

  @Override
  public void close() {
    clients.close();
  }
}
