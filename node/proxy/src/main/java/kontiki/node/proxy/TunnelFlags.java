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

/** By what this node proves to others who it is: a picocli mixin. */
final class TunnelFlags {
  @Option(
      names = "--node-kubeconfig",
      paramLabel = "FILE",
      description = {
        "How the node itself reaches the API server, to publish its tunnel's key and to say when",
        "network policies fail."
      })
  private @Nullable Path kubeconfig;

  @Option(
      names = "--node-cert-file",
      paramLabel = "FILE",
      description = "The node's certificate towards other nodes.")
  private @Nullable Path certificate;

  @Option(names = "--node-key-file", paramLabel = "FILE", description = "Its key.")
  private @Nullable Path key;

  @Option(
      names = "--node-ca-file",
      paramLabel = "FILE",
      description = "The authority of the nodes' certificates towards each other.")
  private @Nullable Path authority;

  /**
   * The node's own access, which may be there only later.
   *
   * @param proxy serves where none is named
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

  /** This node towards others; empty while it has no certificate for them. */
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
