package kontiki.orchestrator.embedded;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.ApiServer;
import kontiki.orchestrator.apiserver.ApiServerConfiguration;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.AuthnAuditLimitSettings;
import kontiki.orchestrator.apiserver.admission.AdmissionSettings;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer.TokenPolicy;
import kontiki.orchestrator.apiserver.egress.EgressSelector;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargetSettings;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator.PortRange;
import kontiki.orchestrator.apiserver.registry.ServiceCidr;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.TlsParameters;

/** An API server that keeps its objects in memory. Thread-safe. */
public final class EmbeddedApiServer implements AutoCloseable {
  public static final List<String> ADMIN_GROUPS = List.of("system:masters");

  private static final List<String> ISSUERS =
      List.of("https://kubernetes.default.svc.cluster.local");
  private static final int MAX_REQUESTS_IN_FLIGHT = 600;
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration HISTORY_RETENTION = Duration.ofMinutes(5);

  private static final String KUBECONFIG =
      """
      apiVersion: v1
      kind: Config
      clusters:
      - name: kontiki
        cluster:
          server: %s
          certificate-authority-data: %s
      users:
      - name: test
        user:
          token: %s
      contexts:
      - name: kontiki
        context:
          cluster: kontiki
          user: test
          namespace: %s
      current-context: kontiki
      """;

  private final UserTokens tokens = new UserTokens();
  private final String caData;
  private final ApiServer server;

  /** Starts the server without waiting for it to be ready. */
  public EmbeddedApiServer(ClusterFiles files, InetSocketAddress address) throws IOException {
    this.caData = Base64.getEncoder().encodeToString(Files.readAllBytes(files.caCertificate()));
    this.server = ApiServer.start(configuration(files, address), new MemoryStorage());
  }

  private ApiServerConfiguration configuration(ClusterFiles files, InetSocketAddress address) {
    AuthenticationSettings defaults = AuthenticationSettings.DEFAULT;
    AuthenticationSettings authentication =
        new AuthenticationSettings(
            defaults.anonymous(), tokens, false, null, defaults.issuers(), null);
    return new ApiServerConfiguration(
        new ApiServerConfiguration.Store(List.of(), null, HISTORY_RETENTION),
        ReloadableConfig.fixed(EncryptionSettings.NONE),
        new ApiServerConfiguration.Serving(
            List.of(address),
            "127.0.0.1",
            new ApiServerConfiguration.ServingTls(
                files.servingCertificate(), files.servingKey(), TlsParameters.DEFAULT),
            List.of(files.caCertificate()),
            List.of()),
        new ApiServerConfiguration.AccessControl(
            new ApiServerConfiguration.ServiceAccounts(
                new TokenPolicy(ISSUERS, ISSUERS, true),
                null,
                List.of(files.serviceAccountPublicKey()),
                files.serviceAccountKey(),
                null),
            ReloadableConfig.fixed(List.of(AuthorizationMode.NODE, AuthorizationMode.RBAC)),
            new AuthnAuditLimitSettings(
                MAX_REQUESTS_IN_FLIGHT, REQUEST_TIMEOUT, authentication, null)),
        new ApiServerConfiguration.ServiceRanges(
            ServiceCidr.parseAll("10.96.0.0/16"), new PortRange(30_000, 32_767)),
        new ApiServerConfiguration.Outbound(null, null, EgressSelector.DIRECT),
        // A share of the test's heap would make results depend on its JVM options.
        AdmissionSettings.DEFAULT.without(AdmissionSettings.NAMESPACE_LIMITS),
        ResourceCatalog.builtin(),
        new ApiServerConfiguration.Diagnostics(null, MetricsTargetSettings.NONE, null, null));
  }

  public void awaitReady(Duration timeout) throws InterruptedException {
    if (!server.awaitReady(timeout)) {
      throw new IllegalStateException(
          "the API server did not become ready within "
              + timeout.toSeconds()
              + " s: "
              + server.problems());
    }
  }

  public URI endpoint() {
    return URI.create("https://127.0.0.1:" + server.addresses().getFirst().getPort());
  }

  public String kubeconfig(String user, List<String> groups, String namespace) {
    return KUBECONFIG.formatted(endpoint(), caData, tokens.issue(user, groups), namespace);
  }

  /** Returns a new client with all permissions, for a component such as {@code kube-scheduler}. */
  public ApiClient connect(String component) {
    String kubeconfig = kubeconfig("system:" + component, ADMIN_GROUPS, "default");
    return ApiClient.unlimited(KubeConfig.parse(kubeconfig, Path.of("")), component);
  }

  @Override
  public void close() {
    server.close();
  }
}
