package kontiki.orchestrator.apiserver;

import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.admission.AdmissionSettings;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer.TokenPolicy;
import kontiki.orchestrator.apiserver.authorization.WebhookAuthorizer;
import kontiki.orchestrator.apiserver.egress.EgressSelector;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.events.EventArchiveSettings;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargetSettings;
import kontiki.orchestrator.apiserver.outbound.KubeadmKubelets;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator.PortRange;
import kontiki.orchestrator.apiserver.registry.ServiceCidr;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig;
import kontiki.orchestrator.apiserver.tracing.TracingSettings;
import kontiki.pki.transport.TlsParameters;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The startup configuration of an API server.
 *
 * @param encryption the encryption at rest settings
 * @param served the built-in resources that clients can access
 */
public record ApiServerConfiguration(
    Store store,
    ReloadableConfig<EncryptionSettings> encryption,
    Serving serving,
    AccessControl accessControl,
    ServiceRanges ranges,
    Outbound outbound,
    AdmissionSettings admission,
    ResourceCatalog served,
    Diagnostics diagnostics) {
  /**
   * Where the server listens, and which certificates it presents and trusts.
   *
   * @param listen the listen addresses; port 0 picks a free port
   * @param advertised the address that pods use to reach the server; null for the first listen
   *     address
   * @param clientCaFiles CA files trusted for any client
   * @param nodeCaFiles CA files trusted for nodes only; may be empty
   */
  public record Serving(
      List<InetSocketAddress> listen,
      @Nullable String advertised,
      ServingTls tls,
      List<Path> clientCaFiles,
      List<Path> nodeCaFiles) {}

  /**
   * Who may send requests, and what they may do.
   *
   * @param accounts the service account token settings
   * @param authorization the authorizers, in evaluation order
   */
  public record AccessControl(
      ServiceAccounts accounts,
      ReloadableConfig<List<AuthorizerConfig>> authorization,
      AuthnAuditLimitSettings access) {}

  /**
   * What the server allocates to Services.
   *
   * @param services the service CIDRs, at most one per IP family
   */
  public record ServiceRanges(List<ServiceCidr> services, PortRange nodePorts) {}

  /**
   * The connections that the server opens.
   *
   * @param egress closed when the server is closed
   */
  public record Outbound(
      @Nullable Kubelets kubelets, @Nullable FrontProxy frontProxy, EgressSelector egress) {}

  /**
   * What the server records and reports about the cluster and itself.
   *
   * @param eventArchive null if events are not archived
   * @param metrics the components whose metrics are relayed
   * @param tracing null if requests are not traced
   * @param command the command line that /flagz shows, if there is one
   */
  public record Diagnostics(
      @Nullable EventArchiveSettings eventArchive,
      MetricsTargetSettings metrics,
      @Nullable TracingSettings tracing,
      @Nullable CommandSpec command) {}

  /** The serving certificate, and the TLS versions and cipher suites that clients may use. */
  public record ServingTls(Path certificate, Path privateKey, TlsParameters parameters) {}

  /**
   * Datastore connection settings.
   *
   * @param tls null if the endpoints are http:// URLs
   * @param historyRetention the minimum time to retain old revisions that fit the quota; zero
   *     disables compaction by this server
   */
  public record Store(List<URI> endpoints, @Nullable StoreTls tls, Duration historyRetention) {}

  /** TLS settings for connections to the datastore. */
  public record StoreTls(Path caFile, Path certificate, Path privateKey) {}

  /**
   * Service account token settings.
   *
   * @param jwksUri the URI of the public key set; null to use this server's own JWKS endpoint
   * @param verifyingKeys files with public keys, private keys or certificates
   * @param signingKey null if this server does not sign tokens itself
   * @param signingEndpoint the socket of an external signer, or null
   */
  public record ServiceAccounts(
      TokenPolicy policy,
      @Nullable String jwksUri,
      List<Path> verifyingKeys,
      @Nullable Path signingKey,
      @Nullable Path signingEndpoint) {}

  /** TLS settings for connections to kubelets. */
  public record Kubelets(
      Path caFile, Path certificate, Path privateKey, @Nullable KubeadmKubelets kubeadm) {}

  /**
   * TLS settings for connections to aggregated API servers.
   *
   * @param caFile the CA that those servers use to verify this certificate
   */
  public record FrontProxy(Path caFile, Path certificate, Path privateKey) {}

  /** The configuration of one authorizer in the chain. */
  public sealed interface AuthorizerConfig {}

  /** The built-in authorizers. */
  public enum AuthorizationMode implements AuthorizerConfig {
    NODE,
    RBAC,
    ALWAYS_ALLOW
  }

  /** An authorization webhook. */
  public record AuthorizationWebhook(WebhookAuthorizer.Settings settings)
      implements AuthorizerConfig {}
}
