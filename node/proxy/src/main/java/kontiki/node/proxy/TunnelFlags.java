package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import kontiki.node.proxy.NetworkCondition.AsNode;
import kontiki.node.proxy.network.TunnelKeys;
import kontiki.node.proxy.network.TunnelKeys.Identity;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The picocli mixin for the credentials with which this node authenticates to the API server and to
 * other nodes.
 */
final class TunnelFlags {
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
  private @Nullable Path authority;

  /**
   * Returns API access with the node's credentials. The kubeconfig is read on each use, since it
   * may not exist yet.
   *
   * @param proxy the client to use if no node kubeconfig is set
   */
  AsNode asNode(ApiClient proxy) {
    Path access = kubeconfig;
    if (access == null) {
      return call -> call.accept(proxy.resource(Node.class));
    }
    return call -> {
      try (ApiClient api = ApiClient.connect(KubeConfig.load(access), "kube-proxy")) {
        call.accept(api.resource(Node.class));
      }
    };
  }

  TunnelKeys keys(String node, AsNode asNode) {
    if (kubeconfig == null || certificate == null || key == null || authority == null) {
      return TunnelKeys.NONE;
    }
    return new TunnelKeys(
        new Identity(certificate, key, authority),
        annotation -> publish(asNode, node, annotation),
        InstantSource.system());
  }

  /** Returns the node-to-node TLS identity, or empty while the node has no certificate. */
  Optional<TlsIdentity> identity() {
    return certificate == null || key == null || authority == null || !Files.exists(certificate)
        ? Optional.empty()
        : Optional.of(TlsIdentity.load(certificate, key, authority));
  }

  private static void publish(AsNode asNode, String node, String annotation) throws IOException {
    Map<String, String> annotations = Map.of(TunnelKeys.ANNOTATION, annotation);
    asNode.with(nodes -> {
      Node unused = nodes.mergePatch(node, Map.of("metadata", Map.of("annotations", annotations)));
    });
  }
}
