package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizerConfig;
import kontiki.orchestrator.apiserver.admission.AdmissionSettings;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration;
import kontiki.orchestrator.apiserver.authentication.AnonymousAccess;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.Proxy;
import kontiki.orchestrator.apiserver.authentication.RequestHeaderAuthenticator;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer.TokenPolicy;
import kontiki.orchestrator.apiserver.egress.EgressSelector;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargetSettings;
import kontiki.orchestrator.apiserver.options.EncryptionOptions;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator.PortRange;
import kontiki.orchestrator.apiserver.registry.ServiceCidr;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.TlsParameters;
import kontiki.pki.transport.TransportLimits;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** An API server on loopback with its own certificates, on any storage. */
public final class TestApiServer implements AutoCloseable {
  /** The settings when no flags are given. */
  static final AuthnAuditLimitSettings DEFAULT_ACCESS =
      access(600, AuthenticationSettings.DEFAULT, null);

  /** An address from the documentation range, advertised to pods. The tests run no pods. */
  private static final String ADVERTISED = "192.0.2.1";

  private static final List<String> ISSUERS =
      List.of("https://kubernetes.default.svc.cluster.local");

  private static final String SERVICES = "10.96.0.0/16";

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

  private final ApiServer server;
  private final PkiDirectory pki;
  private final Path directory;

  private TestApiServer(ApiServer server, PkiDirectory pki, Path directory) {
    this.server = server;
    this.pki = pki;
    this.directory = directory;
  }

  public static TestApiServer start(Path directory, PkiDirectory pki, Storage storage)
      throws IOException {
    return start(directory, pki, storage, List.of(AuthorizationMode.NODE, AuthorizationMode.RBAC));
  }

  static TestApiServer start(
      Path directory, PkiDirectory pki, Storage storage, List<AuthorizationMode> authorization)
      throws IOException {
    Proxy proxy =
        new Proxy(
            pki.caCertificate(CertificateSet.API_SERVER),
            new RequestHeaderAuthenticator.Config(
                List.of("front-proxy-client"),
                List.of("Sso-User", "X-Remote-User"),
                List.of("Sso-Group", "X-Remote-Group"),
                List.of("Sso-Extra-", "X-Remote-Extra-"),
                List.of("Sso-Uid", "X-Remote-Uid")));
    AuthenticationSettings settings =
        new AuthenticationSettings(
            AnonymousAccess.ENABLED, null, false, proxy, ReloadableConfig.fixed(List.of()), null);
    AuthnAuditLimitSettings access = access(600, settings, null);
    return start(
        directory, pki, storage, ReloadableConfig.fixed(List.copyOf(authorization)), access);
  }

  public static TestApiServer start(
      Path directory, PkiDirectory pki, Storage storage, AuthnAuditLimitSettings access)
      throws IOException {
    List<AuthorizerConfig> authorization = List.of(AuthorizationMode.NODE, AuthorizationMode.RBAC);
    return start(directory, pki, storage, ReloadableConfig.fixed(authorization), access);
  }

  static TestApiServer start(
      Path directory,
      PkiDirectory pki,
      Storage storage,
      ReloadableConfig<List<AuthorizerConfig>> authorization,
      AuthnAuditLimitSettings access)
      throws IOException {
    ReloadableConfig<EncryptionSettings> encryption =
        ReloadableConfig.fixed(EncryptionSettings.NONE);
    return startWithoutWaiting(directory, pki, storage, SERVICES, encryption, authorization, access)
        .ready();
  }

  /** Starts a server without waiting for it to be ready. */
  static TestApiServer startWithoutWaiting(
      Path directory, PkiDirectory pki, Storage storage, AuthnAuditLimitSettings access)
      throws IOException {
    return startWithoutWaiting(
        directory,
        pki,
        storage,
        SERVICES,
        ReloadableConfig.fixed(EncryptionSettings.NONE),
        ReloadableConfig.fixed(List.of(AuthorizationMode.NODE, AuthorizationMode.RBAC)),
        access);
  }

  /**
   * Starts a server with custom service CIDRs.
   *
   * @param services the CIDRs, comma-separated
   */
  public static TestApiServer withServices(
      Path directory, PkiDirectory pki, Storage storage, String services) throws IOException {
    List<AuthorizerConfig> authorization = List.of(AuthorizationMode.NODE, AuthorizationMode.RBAC);
    return startWithoutWaiting(
            directory,
            pki,
            storage,
            services,
            ReloadableConfig.fixed(EncryptionSettings.NONE),
            ReloadableConfig.fixed(authorization),
            DEFAULT_ACCESS)
        .ready();
  }

  /** Starts a server with encryption at rest, as with {@code --encryption-provider-config}. */
  public static TestApiServer withEncryption(
      Path directory, PkiDirectory pki, Storage storage, Path configuration) throws IOException {
    EncryptionOptions options = new EncryptionOptions();
    new CommandLine(options).parseArgs("--encryption-provider-config=" + configuration);
    return withEncryption(directory, pki, storage, options.settings());
  }

  /** Starts a server with encryption at rest. */
  static TestApiServer withEncryption(
      Path directory,
      PkiDirectory pki,
      Storage storage,
      ReloadableConfig<EncryptionSettings> encryption)
      throws IOException {
    List<AuthorizerConfig> authorization = List.of(AuthorizationMode.NODE, AuthorizationMode.RBAC);
    return startWithoutWaiting(
            directory,
            pki,
            storage,
            SERVICES,
            encryption,
            ReloadableConfig.fixed(authorization),
            DEFAULT_ACCESS)
        .ready();
  }

  private static TestApiServer startWithoutWaiting(
      Path directory,
      PkiDirectory pki,
      Storage storage,
      String services,
      ReloadableConfig<EncryptionSettings> encryption,
      ReloadableConfig<List<AuthorizerConfig>> authorization,
      AuthnAuditLimitSettings access)
      throws IOException {
    ApiServerConfiguration configuration =
        configuration(pki, List.of(), services, encryption, authorization, access);
    return new TestApiServer(ApiServer.start(configuration, storage), pki, directory);
  }

  /** Starts a server whose time the test controls. */
  public static TestApiServer withClock(
      Path directory, PkiDirectory pki, Storage storage, InstantSource clock) throws IOException {
    ApiServerConfiguration configuration =
        configuration(
            pki,
            List.of(),
            SERVICES,
            ReloadableConfig.fixed(EncryptionSettings.NONE),
            ReloadableConfig.fixed(List.of(AuthorizationMode.NODE, AuthorizationMode.RBAC)),
            DEFAULT_ACCESS);
    return new TestApiServer(ApiServer.start(configuration, storage, clock), pki, directory)
        .ready();
  }

  /** Starts a server from a command line. The flags are added to those that it needs. */
  public static TestApiServer withFlags(
      Path directory, PkiDirectory pki, Storage storage, String... flags) throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--etcd-servers=http://127.0.0.1:1",
                "--bind-address=127.0.0.1",
                "--secure-port=0",
                "--advertise-address=" + ADVERTISED,
                "--tls-cert-file=" + pki.certificate(CertificateSet.API_SERVER, "apiserver"),
                "--tls-private-key-file=" + pki.key(CertificateSet.API_SERVER, "apiserver"),
                "--client-ca-file=" + pki.caCertificate(CertificateSet.API_SERVER),
                "--service-account-key-file=" + pki.serviceAccountKey(),
                "--service-account-signing-key-file=" + pki.serviceAccountKey()));
    if (String.join(" ", flags).contains("--advertise-address=")) {
      all.remove("--advertise-address=" + ADVERTISED);
    }
    all.addAll(List.of(flags));
    ApiServerCommand command =
        CommandLine.populateCommand(new ApiServerCommand(), all.toArray(String[]::new));
    return new TestApiServer(ApiServer.start(command.configuration(), storage), pki, directory)
        .ready();
  }

  /** Starts a server the way the command does, without waiting for it to be ready. */
  static TestApiServer withStoreAt(Path directory, PkiDirectory pki, URI store)
      throws IOException, InterruptedException {
    ApiServerConfiguration configuration =
        configuration(
            pki,
            List.of(store),
            SERVICES,
            ReloadableConfig.fixed(EncryptionSettings.NONE),
            ReloadableConfig.fixed(List.of(AuthorizationMode.NODE, AuthorizationMode.RBAC)),
            DEFAULT_ACCESS);
    return new TestApiServer(ApiServerCommand.start(configuration, Duration.ZERO), pki, directory);
  }

  private static ApiServerConfiguration configuration(
      PkiDirectory pki,
      List<URI> endpoints,
      String services,
      ReloadableConfig<EncryptionSettings> encryption,
      ReloadableConfig<List<AuthorizerConfig>> authorization,
      AuthnAuditLimitSettings access) {
    return new ApiServerConfiguration(
        store(pki, endpoints),
        encryption,
        new ApiServerConfiguration.Serving(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            ADVERTISED,
            new ApiServerConfiguration.ServingTls(
                pki.certificate(CertificateSet.API_SERVER, "apiserver"),
                pki.key(CertificateSet.API_SERVER, "apiserver"),
                TlsParameters.DEFAULT),
            List.of(pki.caCertificate(CertificateSet.API_SERVER)),
            List.of(pki.caCertificate(CertificateSet.API_SERVER_NODE))),
        new ApiServerConfiguration.AccessControl(
            new ApiServerConfiguration.ServiceAccounts(
                new TokenPolicy(ISSUERS, ISSUERS, true),
                null,
                List.of(pki.serviceAccountPublicKey()),
                pki.serviceAccountKey(),
                null),
            authorization,
            access),
        new ApiServerConfiguration.ServiceRanges(
            ServiceCidr.parseAll(services), new PortRange(30_000, 32_767)),
        new ApiServerConfiguration.Outbound(
            new ApiServerConfiguration.Kubelets(
                pki.caCertificate(CertificateSet.API_SERVER_NODE),
                pki.certificate(CertificateSet.API_SERVER_NODE, "apiserver"),
                pki.key(CertificateSet.API_SERVER_NODE, "apiserver"),
                null),
            new ApiServerConfiguration.FrontProxy(
                pki.caCertificate(CertificateSet.API_SERVER),
                pki.certificate(CertificateSet.API_SERVER, "front-proxy"),
                pki.key(CertificateSet.API_SERVER, "front-proxy")),
            EgressSelector.DIRECT),
        AdmissionSettings.DEFAULT,
        ResourceCatalog.builtin(),
        new ApiServerConfiguration.Diagnostics(null, MetricsTargetSettings.NONE, null, null));
  }

  static ApiServerConfiguration.Store store(PkiDirectory pki, List<URI> endpoints) {
    return new ApiServerConfiguration.Store(
        endpoints,
        new ApiServerConfiguration.StoreTls(
            pki.caCertificate(CertificateSet.STORE_CLIENT),
            pki.certificate(CertificateSet.STORE_CLIENT, "apiserver"),
            pki.key(CertificateSet.STORE_CLIENT, "apiserver")),
        Duration.ofMinutes(5));
  }

  private TestApiServer ready() {
    boolean ready;
    try {
      ready = server.awaitReady(READY_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      ready = false;
    }
    if (!ready) {
      Map<String, String> problems = server.problems();
      close();
      throw new AssertionError("the API server did not become ready: " + problems);
    }
    return this;
  }

  ApiServer server() {
    return server;
  }

  public PkiDirectory pki() {
    return pki;
  }

  public String url() {
    return "https://127.0.0.1:" + server.addresses().getFirst().getPort();
  }

  /** Returns a kubeconfig for a client certificate. */
  public Path kubeconfig(CertificateSet set, String name) throws IOException {
    Path file = directory.resolve(name + ".kubeconfig");
    Files.writeString(
        file,
        """
        apiVersion: v1
        kind: Config
        current-context: test
        clusters:
        - name: test
          cluster:
            server: %s
            certificate-authority: %s
        users:
        - name: test
          user:
            client-certificate: %s
            client-key: %s
        contexts:
        - name: test
          context:
            cluster: test
            user: test
        """
            .formatted(
                url(),
                pki.caCertificate(CertificateSet.API_SERVER),
                pki.certificate(set, name),
                pki.key(set, name)));
    return file;
  }

  @Override
  public void close() {
    server.close();
  }

  /** Returns settings with the default request timeout. */
  public static AuthnAuditLimitSettings access(
      int requestsInFlight,
      AuthenticationSettings authentication,
      @Nullable AuditConfiguration audit) {
    return new AuthnAuditLimitSettings(
        requestsInFlight, TransportLimits.DEFAULT.reading(), authentication, audit);
  }
}
