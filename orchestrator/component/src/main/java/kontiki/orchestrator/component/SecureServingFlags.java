package kontiki.orchestrator.component;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.base.zpages.ZPages;
import kontiki.orchestrator.component.auth.ReviewCacheTtls;
import kontiki.orchestrator.component.internal.auth.DelegatedAccess;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.KubernetesTlsFlags;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsParameters;
import kontiki.pki.transport.TlsServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A picocli mixin that adds the secure serving flags of kube-controller-manager and kube-scheduler
 * to {@link HealthFlags}. With a delegation flag, the health endpoints are open to any client, as
 * in Kubernetes, and the API server decides who may read the other paths.
 */
public final class SecureServingFlags {
  private static final Logger LOG = LoggerFactory.getLogger(SecureServingFlags.class);
  private static final List<String> HEALTH_PATHS = List.of("/healthz", "/livez", "/readyz");

  @Option(
      names = "--cert-dir",
      paramLabel = "DIR",
      description =
          "Directory for the self-signed certificate that is used if --tls-cert-file is not set."
              + " Default: keep it in memory.")
  private @Nullable Path certificateDirectory;

  @Mixin private KubernetesTlsFlags tlsFlags = new KubernetesTlsFlags();

  @Option(
      names = "--authentication-kubeconfig",
      paramLabel = "FILE",
      description =
          "The kubeconfig for reviewing the bearer tokens of clients. Default:"
              + " --authorization-kubeconfig.")
  private @Nullable Path authenticationKubeconfig;

  @Option(
      names = "--authentication-token-webhook-cache-ttl",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description = "How long to cache the user of a token (default: 10s).")
  private Duration authenticatedTtl = Duration.ofSeconds(10);

  @Option(
      names = "--authorization-webhook-cache-authorized-ttl",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description = "How long to cache that a request is allowed (default: 10s).")
  private Duration authorizedTtl = Duration.ofSeconds(10);

  @Option(
      names = "--authorization-webhook-cache-unauthorized-ttl",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description = "How long to cache that a request is denied (default: 10s).")
  private Duration unauthorizedTtl = Duration.ofSeconds(10);

  @Option(
      names = "--authorization-kubeconfig",
      paramLabel = "FILE",
      description =
          "The kubeconfig for asking the API server whether a client may read /metrics. Also serves"
              + " the health endpoints to any client, by default on the port that Kubernetes uses."
              + " Default: --authentication-kubeconfig.")
  private @Nullable Path authorizationKubeconfig;

  @Option(
      names = "--authorization-always-allow-paths",
      split = ",",
      paramLabel = "PATH,...",
      description =
          "Serve these paths to any client. A path may end in *. Must include /healthz, /livez and"
              + " /readyz.")
  private @Nullable List<String> openPaths;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  /** Called by picocli. */
  public SecureServingFlags() {}

  /**
   * Starts the health server, or returns empty if it has no port.
   *
   * @param component the Kubernetes name, which names the files in {@code --cert-dir}
   * @param kubernetesPort the port if {@code --secure-port} is not set but a delegation flag is
   * @throws IOException if the port is in use or a file cannot be accessed
   * @throws IllegalArgumentException if a flag is invalid
   */
  public Optional<TlsServer> serve(
      HealthFlags flags, Health health, String component, int kubernetesPort) throws IOException {
    return serve(flags, health, component, kubernetesPort, Map.of());
  }

  /**
   * Starts the server with additional handlers, by path, and with /statusz and /flagz. Only
   * authenticated clients reach them.
   *
   * @see #serve(HealthFlags, Health, String, int)
   */
  public Optional<TlsServer> serve(
      HealthFlags flags,
      Health health,
      String component,
      int kubernetesPort,
      Map<String, HttpHandler> handlers)
      throws IOException {
    Map<String, HttpHandler> extraHandlers = withStatusPages(component, handlers);
    TlsParameters parameters = tlsFlags.parameters();
    if (openPaths != null && !openPaths.containsAll(HEALTH_PATHS)) {
      throw new IllegalArgumentException(
          "--authorization-always-allow-paths must include "
              + String.join(",", HEALTH_PATHS)
              + ", which are always open with this flag. To require a client"
              + " certificate, set --client-ca-file and no --authentication or --authorization"
              + " flag");
    }
    boolean delegates = authenticationKubeconfig != null || authorizationKubeconfig != null;
    InetSocketAddress address = flags.address(delegates ? kubernetesPort : 0);
    if (address.getPort() == 0) {
      return Optional.empty();
    }
    boolean isOpen = delegates || openPaths != null;
    Path clientCa =
        isOpen
            ? flags.clientCa()
            : HealthFlags.requireFlag(
                flags.clientCa(),
                "--client-ca-file, or --authorization-always-allow-paths to serve any client");
    TlsIdentity identity = identity(flags, component, clientCa).restrictedTo(parameters);
    TlsServer.Builder server = TlsServer.builder().listen(address).identity(identity);
    if (!isOpen) {
      return Optional.of(
          server.http(exchange -> HealthFlags.handle(exchange, health, extraHandlers)).start());
    }
    LOG.info("serving the health endpoints to any client at {}", address);
    Predicate<HttpExchange> access = access(identity);
    return Optional.of(
        server
            .clientAuth(
                clientCa == null ? TlsServer.ClientAuth.NONE : TlsServer.ClientAuth.OPTIONAL)
            .http(exchange -> {
              String path = exchange.path();
              if (!extraHandlers.containsKey(path)
                  || isAlwaysAllowed(path)
                  || access.test(exchange)) {
                HealthFlags.handle(exchange, health, extraHandlers);
              }
            })
            .start());
  }

  private Map<String, HttpHandler> withStatusPages(
      String component, Map<String, HttpHandler> handlers) {
    HttpHandler pages =
        exchange ->
            new ZPages(
                    component,
                    command,
                    Stream.concat(HEALTH_PATHS.stream(), handlers.keySet().stream())
                        .toArray(String[]::new))
                .respond(exchange.path(), exchange.header("accept").orElse(""))
                .ifPresent(page ->
                    exchange.respond(
                        page.status(),
                        Headers.of("content-type", page.contentType()),
                        page.body()));
    Map<String, HttpHandler> all =
        new HashMap<>(Map.of(ZPages.STATUSZ, pages, ZPages.FLAGZ, pages));
    all.putAll(handlers);
    return all;
  }

  private boolean isAlwaysAllowed(String path) {
    return openPaths != null
        && openPaths.stream()
            .anyMatch(open ->
                open.endsWith("*")
                    ? path.startsWith(open.substring(0, open.length() - 1))
                    : path.equals(open));
  }

  /** Returns a check that sends the error response if it rejects a request. */
  private Predicate<HttpExchange> access(TlsIdentity identity) {
    Path authentication =
        authenticationKubeconfig == null ? authorizationKubeconfig : authenticationKubeconfig;
    if (authentication == null) {
      return exchange -> {
        boolean hasCertificate = !exchange.peerCertificates().isEmpty();
        if (!hasCertificate) {
          exchange.respond(403, "Forbidden: tokens require --authorization-kubeconfig\n");
        }
        return hasCertificate;
      };
    }
    Path authorization = Objects.requireNonNullElse(authorizationKubeconfig, authentication);
    return new DelegatedAccess(
            authentication,
            authorization,
            identity,
            new ReviewCacheTtls(authenticatedTtl, authorizedTtl, unauthorizedTtl))
        ::admit;
  }

  private TlsIdentity identity(HealthFlags flags, String component, @Nullable Path clientCa)
      throws IOException {
    Path certificate = flags.certificate();
    Path key = flags.key();
    if (certificate == null && key == null) {
      List<String> hosts = List.of("localhost", "127.0.0.1");
      Instant now = InstantSource.system().instant();
      if (certificateDirectory == null || certificateDirectory.toString().isEmpty()) {
        var pair = SelfSignedCertificates.generate(CertificateSet.API_SERVER, hosts, now);
        return TlsIdentity.ofPem(
            pair.certificates(), pair.key(), clientCa == null ? null : TextFiles.readPem(clientCa));
      }
      certificate = certificateDirectory.resolve(component + ".crt");
      key = certificateDirectory.resolve(component + ".key");
      if (!Files.exists(certificate) && !Files.exists(key)) {
        SelfSignedCertificates.ensureLongLived(
            CertificateSet.API_SERVER, certificate, key, hosts, now);
      }
    }
    Path chain = HealthFlags.requireFlag(certificate, "--tls-cert-file");
    // An identity needs a trust bundle, even where no client certificate is requested.
    return TlsIdentity.load(
        chain,
        HealthFlags.requireFlag(key, "--tls-private-key-file"),
        clientCa == null ? chain : clientCa);
  }
}
