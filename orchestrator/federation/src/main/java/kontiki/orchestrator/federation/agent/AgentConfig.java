package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.FederationNames.AGENT;
import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.ObjectFields.base64;
import static kontiki.orchestrator.federation.api.ObjectFields.decoded;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.JoinToken;
import kontiki.pki.ca.Pem;

/**
 * A read-only view of the Secret in a member that holds the agent's settings and its credentials
 * for the hub.
 */
public record AgentConfig(JsonObject secret) {
  private static final String SECRET_NAME = "federation-agent";

  public static Optional<AgentConfig> load(ClusterClient member) {
    return member.find(ApiKind.SECRET, NAMESPACE, SECRET_NAME).map(AgentConfig::new);
  }

  public static AgentConfig empty() {
    return new AgentConfig(ApiKind.SECRET.newObject(NAMESPACE, SECRET_NAME));
  }

  public AgentConfig withHub(JoinToken token) {
    return with("cluster", token.cluster())
        .with("user", token.user())
        .with("server", token.server())
        .with("ca.crt", token.caPem());
  }

  public AgentConfig withNamespaces(List<String> namespaces) {
    return with("namespaces", String.join(",", namespaces));
  }

  public AgentConfig withPodCidrs(List<String> cidrs) {
    return with("pod-cidrs", String.join(",", cidrs));
  }

  AgentConfig withCertificate(String certificatePem, String keyPem) {
    return with("tls.crt", certificatePem).with("tls.key", keyPem);
  }

  public String cluster() {
    return value("cluster");
  }

  String user() {
    return value("user");
  }

  /** Returns the only namespaces that the hub may change, or an empty list if there is no limit. */
  public List<String> namespaces() {
    return values("namespaces");
  }

  List<String> podCidrs() {
    return values("pod-cidrs");
  }

  public KubeConfig hubKubeconfig() {
    return KubeConfig.of(
        "hub", AGENT, value("server"), value("ca.crt"), value("tls.crt"), value("tls.key"));
  }

  /**
   * Renewal is due after half of the lifetime, so that a long outage does not lock the agent out.
   */
  boolean needsRenewal(Instant now) {
    X509Certificate certificate =
        Pem.certificates(value("tls.crt"), "the agent's certificate").getFirst();
    return now.toEpochMilli()
        > (certificate.getNotBefore().getTime() + certificate.getNotAfter().getTime()) / 2;
  }

  private AgentConfig with(String key, String value) {
    JsonObject copy = secret.deepCopy();
    copy.ensureObject("data").put(key, base64(value));
    return new AgentConfig(copy);
  }

  private String value(String key) {
    return decoded(secret, "data", key);
  }

  private List<String> values(String key) {
    return value(key).isEmpty() ? List.of() : List.of(value(key).strip().split(",", -1));
  }

  @Override
  public String toString() {
    return "AgentConfig[cluster=" + cluster() + "]";
  }
}
