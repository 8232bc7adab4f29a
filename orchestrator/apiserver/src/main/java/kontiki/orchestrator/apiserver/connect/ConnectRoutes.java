package kontiki.orchestrator.apiserver.connect;

import java.util.random.RandomGenerator;
import kontiki.orchestrator.apiserver.admission.Admission;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.http.Subresources;
import kontiki.orchestrator.apiserver.outbound.Kubelets;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.UnprovenClient;
import org.jspecify.annotations.Nullable;

/** Wires together the log, exec, attach, portforward and proxy subresources. Thread-safe. */
public final class ConnectRoutes implements AutoCloseable {
  private final UnprovenClient unproven = new UnprovenClient();
  private final LogRoute logs;
  private final StreamRoute streams;
  private final ConnectGate gate;
  private final Destinations destinations;

  /**
   * @param kubeletClient null if no kubelet client certificate is configured
   */
  public ConnectRoutes(
      ResourceRegistry registry,
      Admission admission,
      Authorizer authorizer,
      @Nullable HttpsClient kubeletClient,
      RandomGenerator random) {
    Kubelets kubelets = new Kubelets(registry, kubeletClient);
    this.gate = new ConnectGate(admission, authorizer);
    this.logs = new LogRoute(registry, kubelets);
    this.streams = new StreamRoute(registry, kubelets, gate);
    this.destinations = new Destinations(registry, kubelets, unproven, random);
  }

  /** Registers the subresource handlers. */
  public void addTo(Subresources subresources) {
    subresources
        .with("pods/log", logs)
        .with("pods/exec", streams)
        .with("pods/attach", streams)
        .with("pods/portforward", streams)
        .with("pods/proxy", new ProxyRoute(destinations::pod, gate))
        .with("services/proxy", new ProxyRoute(destinations::service, gate))
        .with("nodes/proxy", new ProxyRoute(destinations::node, gate));
  }

  /** Aborts in-flight requests to pods. */
  @Override
  public void close() {
    unproven.close();
  }
}
