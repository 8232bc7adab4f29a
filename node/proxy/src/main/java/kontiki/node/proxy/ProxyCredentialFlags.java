package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import kontiki.node.proxy.NetworkConditionReporter.NodeClientProvider;
import kontiki.node.proxy.network.WireGuardKeys;
import kontiki.node.proxy.network.WireGuardKeys.Identity;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The mixin for the credentials that authenticate this node to the API server and other nodes. */
final class ProxyCredentialFlags {
  @Option(
      names = "--node-kubeconfig",
      paramLabel = "FILE",
      description = {
        "Kubeconfig with the node's own credentials, used to publish the WireGuard key and to"
            + " report",
        "network policy failures."
      })
  private @Nullable Path kubeconfig;

  @Option(
      names = "--node-cert-file",
      paramLabel = "FILE",
      description = "Certificate for node-to-node authentication.")
  private @Nullable Path certificate;

  @Option(
      names = "--node-key-file",
      paramLabel = "FILE",
      description = "Private key for --node-cert-file.")
  private @Nullable Path key;

  @Option(
      names = "--node-ca-file",
      paramLabel = "FILE",
      description = "CA that signs the node-to-node certificates.")
  private @Nullable Path caFile;

  /**
   * Returns API access with the node's credentials. The kubeconfig is read on each use, since it
   * may not exist yet.
   *
   * @param proxy the client to use if no node kubeconfig is set
   */
  NodeClientProvider nodeClient(ApiClient proxy) {
    Path path = kubeconfig;
    if (path == null) {
      return call -> call.accept(proxy.resource(Node.class));
    }
    return call -> {
      try (ApiClient api = ApiClient.connect(KubeConfig.load(path), "kube-proxy")) {
        call.accept(api.resource(Node.class));
      }
    };
  }

  WireGuardKeys keys(String node, NodeClientProvider nodeClient) {
    if (kubeconfig == null || certificate == null || key == null || caFile == null) {
      return WireGuardKeys.NONE;
    }
    return new WireGuardKeys(
        new Identity(certificate, key, caFile),
        annotation -> publish(nodeClient, node, annotation),
        InstantSource.system());
  }

  /** Returns the node-to-node TLS identity, or empty while the node has no certificate. */
  Optional<TlsIdentity> identity() {
    return certificate == null || key == null || caFile == null || !Files.exists(certificate)
        ? Optional.empty()
        : Optional.of(TlsIdentity.load(certificate, key, caFile));
  }

  private static void publish(NodeClientProvider nodeClient, String node, String annotation)
      throws IOException {
    Map<String, String> annotations = Map.of(WireGuardKeys.ANNOTATION, annotation);
    nodeClient.withClient(nodes -> {
      nodes.mergePatch(node, Map.of("metadata", Map.of("annotations", annotations)));
    });
  }
}
