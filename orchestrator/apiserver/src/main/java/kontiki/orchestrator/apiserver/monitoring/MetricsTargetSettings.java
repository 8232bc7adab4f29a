package kontiki.orchestrator.apiserver.monitoring;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The metrics endpoints that an API server relays in addition to its own and the kubelets'.
 *
 * @param components the components that belong to this API server's control plane
 * @param services the jobs whose components also listen on the API server's advertised address
 * @param proxyPort the port of the proxy on every node; 0 if there is none
 * @param tls for all components except the datastore; null if there are none
 */
public record MetricsTargetSettings(
    List<Component> components, Set<MetricsJob> services, int proxyPort, @Nullable ClientTls tls) {
  public static final MetricsTargetSettings NONE =
      new MetricsTargetSettings(List.of(), Set.of(), 0, null);

  /** A component and the IP address and port where the API server reaches it. */
  public record Component(MetricsJob job, String address, int port) {}

  /** The API server's client certificate, and the CA of the components' serving certificates. */
  public record ClientTls(Path caFile, Path certificate, Path privateKey) {}
}
