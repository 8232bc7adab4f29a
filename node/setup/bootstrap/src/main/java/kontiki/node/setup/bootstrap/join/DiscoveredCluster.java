package kontiki.node.setup.bootstrap.join;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.CaChain;
import kontiki.pki.ca.KeyPin;
import kontiki.pki.ca.Pem;

/**
 * The address and CA of a cluster that a node wants to join.
 *
 * @param server the host and port of the API server
 * @param caPem the PEM of the CA that signs the API server's certificate, without its issuers,
 *     which other clusters may share
 */
public record DiscoveredCluster(String server, String caPem) {
  private static final String SCHEME = "https://";

  /** Parses the {@code cluster-info} kubeconfig. Throws IllegalArgumentException if invalid. */
  public static DiscoveredCluster of(String kubeconfig) {
    List<JsonObject> clusters =
        Yaml.parseObject(
                kubeconfig.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, duplicate -> {})
            .objects("clusters");
    JsonObject cluster = clusters.isEmpty() ? null : clusters.getFirst().object("cluster");
    String server = cluster == null ? "" : cluster.string("server", "");
    // The address becomes part of a kubeconfig, so it must not be able to add fields.
    if (cluster == null || !server.matches(SCHEME + "[\\w.:\\[\\]-]+:[0-9]+")) {
      throw new IllegalArgumentException("the kubeconfig has no server address");
    }
    String caPem =
        new String(
            Base64.getMimeDecoder().decode(cluster.string("certificate-authority-data", "")),
            StandardCharsets.US_ASCII);
    return new DiscoveredCluster(server.substring(SCHEME.length()), CaChain.withoutIssuers(caPem));
  }

  /** Returns the hashes of the CA's public keys. There are several during a CA rotation. */
  public List<String> pins() {
    return Pem.certificates(caPem, "the cluster CA").stream().map(KeyPin::of).toList();
  }

  /**
   * Returns a kubeconfig that authenticates with a bootstrap token.
   *
   * @param discoveryEndpoint the host and port used for discovery, which may be the only reachable
   *     API server
   */
  public KubeConfig bootstrapKubeconfig(BootstrapToken token, String discoveryEndpoint) {
    String encoded = Base64.getEncoder().encodeToString(caPem.getBytes(StandardCharsets.US_ASCII));
    return KubeConfig.parse(
            """
            current-context: newcomer
            contexts: [{name: newcomer, context: {cluster: it, user: newcomer}}]
            clusters: [{name: it, cluster: {server: "https://%s", certificate-authority-data: %s}}]
            users: [{name: newcomer, user: {token: "%s"}}]
            """
                .formatted(server, encoded, token.text()),
            Path.of("/"))
        .withServers(
            Stream.of(discoveryEndpoint, server)
                .distinct()
                .map(address -> SCHEME + address)
                .toList());
  }

  /** Returns the command that joins a worker node. */
  public String joinCommand(BootstrapToken token) {
    return ProgramName.NAME
        + " join "
        + server
        + " --token "
        + token.text()
        + pins().stream()
            .map(pin -> " --discovery-token-ca-cert-hash " + pin)
            .collect(Collectors.joining());
  }

  /** Returns the command that joins a control plane. The key decrypts the uploaded certificates. */
  public String joinCommand(BootstrapToken token, String certificateKey) {
    return joinCommand(token) + " --control-plane --certificate-key " + certificateKey;
  }
}
