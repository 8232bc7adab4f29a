package kontiki.node.host.join;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.host.cluster.Called;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.KeyPin;
import kontiki.pki.ca.Pem;

/**
 * The address and CA of a cluster that a node wants to join.
 *
 * @param server the host and port of the API server
 * @param authority the PEM of the CA that signs the API server's certificate
 */
public record JoinTarget(String server, String authority) {
  private static final String SCHEME = "https://";

  /**
   * Parses the kubeconfig in the ConfigMap {@code cluster-info}.
   *
   * @throws IllegalArgumentException if the kubeconfig is invalid
   */
  public static JoinTarget of(String kubeconfig) {
    List<JsonObject> clusters =
        Yaml.parseObject(
                kubeconfig.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, duplicate -> {})
            .objects("clusters");
    JsonObject cluster = clusters.isEmpty() ? null : clusters.getFirst().object("cluster");
    String server = cluster == null ? "" : cluster.string("server", "");
    if (cluster == null || !server.matches(SCHEME + "[^/]+:[0-9]+")) {
      throw new IllegalArgumentException("the kubeconfig has no server address");
    }
    String authority =
        new String(
            Base64.getMimeDecoder().decode(cluster.string("certificate-authority-data", "")),
            StandardCharsets.US_ASCII);
    return new JoinTarget(server.substring(SCHEME.length()), authority);
  }

  /** Returns the hashes of the CA's public keys. There are several during a CA rotation. */
  public List<String> pins() {
    return Pem.certificates(authority, "the cluster CA").stream().map(KeyPin::of).toList();
  }

  /**
   * Returns a kubeconfig that authenticates with a bootstrap token.
   *
   * @param asked the host and port used for discovery, which may be the only reachable API server
   */
  public KubeConfig asNewcomer(BootstrapToken token, String asked) {
    String encoded =
        Base64.getEncoder().encodeToString(authority.getBytes(StandardCharsets.US_ASCII));
    return KubeConfig.parse(
            """
            current-context: newcomer
            contexts: [{name: newcomer, context: {cluster: it, user: newcomer}}]
            clusters: [{name: it, cluster: {server: "https://%s", certificate-authority-data: %s}}]
            users: [{name: newcomer, user: {token: "%s"}}]
            """
                .formatted(server, encoded, token.text()),
            Path.of("/"))
        .withServers(Stream.of(asked, server).distinct().map(one -> SCHEME + one).toList());
  }

  /** Returns the command that joins a worker node. */
  public String command(BootstrapToken token) {
    return Called.NAME
        + " join "
        + server
        + " --token "
        + token.text()
        + pins().stream()
            .map(pin -> " --discovery-token-ca-cert-hash " + pin)
            .collect(Collectors.joining());
  }

  /**
   * Returns the command that joins an additional control plane.
   *
   * @param key the key that decrypts the uploaded certificates
   */
  public String command(BootstrapToken token, String key) {
    return command(token) + " --control-plane --certificate-key " + key;
  }
}
