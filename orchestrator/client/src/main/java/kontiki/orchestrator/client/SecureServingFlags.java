package kontiki.orchestrator.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsParameters;
import kontiki.pki.transport.TlsServer;
import kontiki.pki.transport.internal.tls.KubernetesTlsFlags;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * A picocli mixin that adds the secure serving flags of kube-controller-manager and kube-scheduler
 * to {@link HealthFlags}. The server has only the health endpoints. Kubernetes serves those without
 * authentication, so no request is ever delegated to the API server.
 */
public final class SecureServingFlags {
  private static final Logger LOG = LoggerFactory.getLogger(SecureServingFlags.class);
  private static final List<String> HEALTH_PATHS = List.of("/healthz", "/livez", "/readyz");
  private static final String DELEGATION_HELP =
      "Serve the health endpoints to any client, by default on the port that Kubernetes uses. The"
          + " file is not read, because there are no other endpoints.";

  @Option(
      names = "--cert-dir",
      paramLabel = "DIR",
      description =
          "Directory for the self-signed certificate that is used if --tls-cert-file is not set."
              + " Default: keep it in memory.")
  private @Nullable Path certificateDirectory;

  @Option(
      names = "--tls-min-version",
      paramLabel = "VERSION",
      description = KubernetesTlsFlags.MIN_VERSION_HELP)
  private String tlsMinVersion = "";

  @Option(
      names = "--tls-cipher-suites",
      split = ",",
      paramLabel = "NAME",
      description = KubernetesTlsFlags.CIPHER_SUITES_HELP)
  private List<String> cipherSuites = List.of();

  @Option(
      names = "--authentication-kubeconfig",
      paramLabel = "FILE",
      description = "Same as --authorization-kubeconfig.")
  private @Nullable Path authenticationKubeconfig;

  @Option(names = "--authorization-kubeconfig", paramLabel = "FILE", description = DELEGATION_HELP)
  private @Nullable Path authorizationKubeconfig;

  @Option(
      names = "--authorization-always-allow-paths",
      split = ",",
      paramLabel = "PATH,...",
      description =
          "Serve the health endpoints to any client. Must include /healthz, /livez and /readyz.")
  private @Nullable List<String> openPaths;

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
   * Starts the server with additional handlers, by path. Only authenticated clients reach them.
   *
   * @see #serve(HealthFlags, Health, String, int)
   */
  public Optional<TlsServer> serve(
      HealthFlags flags,
      Health health,
      String component,
      int kubernetesPort,
      Map<String, HttpHandler> extraHandlers)
      throws IOException {
    TlsParameters parameters = KubernetesTlsFlags.parse(tlsMinVersion, cipherSuites);
    if (openPaths != null && !openPaths.containsAll(HEALTH_PATHS)) {
      throw new IllegalArgumentException(
          "--authorization-always-allow-paths must include "
              + String.join(",", HEALTH_PATHS)
              + ", because delegated authorization is not implemented. To require a client"
              + " certificate, set --client-ca-file and no --authentication or --authorization"
              + " flag");
    }
    boolean delegates = authenticationKubeconfig != null || authorizationKubeconfig != null;
    InetSocketAddress address = flags.address(delegates ? kubernetesPort : 0);
    if (address.getPort() == 0) {
      return Optional.empty();
    }
    boolean isOpen = delegates || openPaths != null;
    if (isOpen) {
      LOG.info("serving only the health endpoints, to any client, at {}", address);
    }
    Path clientCa =
        isOpen
            ? null
            : HealthFlags.requireFlag(
                flags.clientCa(),
                "--client-ca-file, or --authorization-always-allow-paths to serve any client");
    return Optional.of(
        TlsServer.builder()
            .listen(address)
            .identity(identity(flags, component, clientCa).restrictedTo(parameters))
            .clientAuth(isOpen ? TlsServer.ClientAuth.NONE : TlsServer.ClientAuth.REQUIRED)
            .http(
                exchange -> HealthFlags.handle(exchange, health, isOpen ? Map.of() : extraHandlers))
            .start());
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
