package kontiki.kvstore.server;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.base.tls.HostCas;
import kontiki.pki.transport.Admission;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * TLS flags for client and peer connections. As in etcd, setting a trusted CA file requires the
 * other side to present a certificate signed by that CA, unless this member's certificate is
 * generated.
 */
final class EtcdTlsOptions {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdTlsOptions.class);

  private static final String UNVERIFIED = "clients are not verified; ";
  private static final String PEER_ADVICE =
      "use https:// with --peer-cert-file, --peer-key-file and --peer-trusted-ca-file";
  private static final String ADVICE = ": generate them with kontiki pki init";

  @Option(
      names = "--cert-file",
      paramLabel = "FILE",
      description = "TLS certificate for client connections.")
  @Nullable Path certFile;

  @Option(names = "--key-file", paramLabel = "FILE", description = "Private key for --cert-file.")
  @Nullable Path keyFile;

  @Option(
      names = "--trusted-ca-file",
      paramLabel = "FILE",
      description = "CA for client certificates; makes them required.")
  @Nullable Path trustedCaFile;

  @Option(
      names = "--client-cert-auth",
      arity = "0..1",
      fallbackValue = "true",
      description = "Require a client certificate signed by --trusted-ca-file.")
  boolean clientCertAuth;

  @Option(
      names = "--auto-tls",
      arity = "0..1",
      fallbackValue = "true",
      description = "Generate the certificate for client connections at startup, in DIR/fixtures.")
  boolean autoTls;

  @Option(
      names = "--peer-cert-file",
      paramLabel = "FILE",
      description = "TLS certificate for peer connections.")
  @Nullable Path peerCertFile;

  @Option(
      names = "--peer-key-file",
      paramLabel = "FILE",
      description = "Private key for --peer-cert-file.")
  @Nullable Path peerKeyFile;

  @Option(
      names = "--peer-client-cert-file",
      paramLabel = "FILE",
      description = "TLS certificate for connections to peers. Default: --peer-cert-file")
  @Nullable Path peerClientCertFile;

  @Option(
      names = "--peer-client-key-file",
      paramLabel = "FILE",
      description = "Private key for --peer-client-cert-file.")
  @Nullable Path peerClientKeyFile;

  @Option(
      names = "--peer-trusted-ca-file",
      paramLabel = "FILE",
      description = "CA for peer certificates.")
  @Nullable Path peerTrustedCaFile;

  @Option(
      names = "--peer-client-cert-auth",
      arity = "0..1",
      fallbackValue = "true",
      description = "Require a peer certificate signed by --peer-trusted-ca-file.")
  boolean peerClientCertAuth;

  @Option(
      names = "--peer-auto-tls",
      arity = "0..1",
      fallbackValue = "true",
      description =
          "Generate peer certificates at startup; peers are trusted without verification.")
  boolean peerAutoTls;

  @Option(
      names = "--client-crl-file",
      paramLabel = "FILE",
      description = "Revocation list (CRL) for client certificates. Reloaded when it changes.")
  String clientCrlFile = "";

  @Option(
      names = "--client-cert-allowed-hostname",
      converter = CommaList.Converter.class,
      paramLabel = "HOST,...",
      description = "Only accept client certificates that are valid for one of these hosts.")
  CommaList clientHostnames = CommaList.EMPTY;

  @Option(
      names = "--client-cert-allowed-cn",
      converter = CommaList.Converter.class,
      paramLabel = "NAME,...",
      description =
          "Only accept client certificates with one of these common names. etcd has this only in"
              + " its configuration file.")
  CommaList clientCommonNames = CommaList.EMPTY;

  @Option(
      names = "--peer-crl-file",
      paramLabel = "FILE",
      description = "Like --client-crl-file, for peer certificates.")
  String peerCrlFile = "";

  @Option(
      names = "--peer-cert-allowed-cn",
      converter = CommaList.Converter.class,
      paramLabel = "NAME,...",
      description = "Only accept peer certificates with one of these common names.")
  CommaList peerCommonNames = CommaList.EMPTY;

  @Option(
      names = "--peer-cert-allowed-hostname",
      converter = CommaList.Converter.class,
      paramLabel = "HOST,...",
      description = "Only accept peer certificates that are valid for one of these hosts.")
  CommaList peerHostnames = CommaList.EMPTY;

  @Mixin TlsParameterOptions parameters = new TlsParameterOptions();

  /** Why a flag that restricts access cannot be enforced, by its name without dashes. */
  private final Map<String, String> refused = new TreeMap<>();

  /** Overrides the system's CA bundle, as in Go. */
  @Nullable String systemCaFile = System.getenv("SSL_CERT_FILE");

  boolean encryptsClients() {
    return autoTls || certFile != null;
  }

  boolean encryptsPeers() {
    return peerAutoTls || peerCertFile != null;
  }

  /**
   * Returns the certificates for client connections.
   *
   * @param urls all URLs that serve the client API
   * @param required whether any client or metrics URL uses TLS
   * @return null if clients are served only without TLS
   * @throws EtcdMemberStartException if a required flag is missing
   */
  EtcdConfig.@Nullable Certificates client(
      Path dataDirectory, List<EndpointUrl> urls, boolean required) {
    Admission admission = admission(clientCrlFile, clientCommonNames, clientHostnames);
    checkPlainUrls(urls);
    if (certFile != null || keyFile != null) {
      Path trust = required ? clientCas() : null;
      return fromFiles("--cert-file", certFile, "--key-file", keyFile, trust, admission)
          .restrictedTo(parameters.parameters());
    }
    if (autoTls) {
      if (required) {
        refuse(
            clientChecks(),
            UNVERIFIED + "replace --auto-tls with --cert-file, --key-file and --trusted-ca-file");
      }
      return EtcdConfig.Certificates.selfSigned(dataDirectory.resolve("fixtures/client"))
          .restrictedTo(parameters.parameters());
    }
    if (required) {
      throw new EtcdMemberStartException(
          "an https:// URL for clients needs --cert-file and --key-file%s, or use --auto-tls"
              .formatted(ADVICE));
    }
    return null;
  }

  /** Returns the CA file for client certificates, or null if clients are not verified. */
  private @Nullable Path clientCas() {
    if (isSet(trustedCaFile)) {
      return trustedCaFile;
    }
    if (!clientCertAuth) {
      refuse(clientChecks(), UNVERIFIED + "set --trusted-ca-file");
      return null;
    }
    if (trustedCaFile != null) {
      throw new EtcdMemberStartException(
          "--trusted-ca-file is empty, but --client-cert-auth needs a CA: set it to the clients'"
              + " CA");
    }
    if (clientCommonNames.values().isEmpty() && clientHostnames.values().isEmpty()) {
      throw new EtcdMemberStartException(
          "--client-cert-auth without a CA file would admit any certificate from a public CA: set"
              + " --trusted-ca-file or --client-cert-allowed-hostname");
    }
    Path system = systemCas("--trusted-ca-file");
    LOG.warn(
        "--trusted-ca-file is not set, so clients are admitted with a certificate from any CA in"
            + " {} that has an allowed name",
        system);
    return system;
  }

  /**
   * Local URLs without TLS beside one with TLS are a common way to give this host's programs
   * access.
   */
  private void checkPlainUrls(List<EndpointUrl> urls) {
    List<EndpointUrl> plain = urls.stream().filter(url -> !url.isEncrypted()).toList();
    if (plain.isEmpty() || clientChecks().isEmpty()) {
      return;
    }
    String problem = "clients of http:// and unix:// URLs are admitted without a certificate";
    if (plain.size() < urls.size() && plain.stream().allMatch(EndpointUrl::isLocal)) {
      LOG.warn("{}, so any process on this host may connect", problem);
    } else {
      refuse(clientChecks(), problem + "; use https://");
    }
  }

  private void refuse(List<String> flags, String reason) {
    flags.forEach(flag -> refused.putIfAbsent(flag.substring("--".length()), reason));
  }

  /** Returns why flags cannot be enforced, as found by {@link #client} and {@link #peer}. */
  Map<String, String> refused() {
    return refused;
  }

  /** Returns the flags in use that ask for clients to be verified. */
  private List<String> clientChecks() {
    return enabled(
        Map.of(
            "--client-cert-auth", clientCertAuth,
            "--trusted-ca-file", isSet(trustedCaFile),
            "--client-crl-file", !clientCrlFile.isEmpty(),
            "--client-cert-allowed-cn", !clientCommonNames.values().isEmpty(),
            "--client-cert-allowed-hostname", !clientHostnames.values().isEmpty()));
  }

  /** Returns the flags in use that ask for peers to be verified. */
  private List<String> peerChecks() {
    return enabled(
        Map.of(
            "--peer-client-cert-auth", peerClientCertAuth,
            "--peer-trusted-ca-file", isSet(peerTrustedCaFile),
            "--peer-crl-file", !peerCrlFile.isEmpty(),
            "--peer-cert-allowed-cn", !peerCommonNames.values().isEmpty(),
            "--peer-cert-allowed-hostname", !peerHostnames.values().isEmpty()));
  }

  private static List<String> enabled(Map<String, Boolean> flags) {
    return flags.entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private static boolean isSet(@Nullable Path file) {
    return file != null && !file.toString().isEmpty();
  }

  /**
   * Returns the certificates for peer connections.
   *
   * @param urls this member's peer listen URLs
   * @throws EtcdMemberStartException if a required flag is missing
   */
  EtcdConfig.Certificates peer(Path dataDirectory, List<EndpointUrl> urls) {
    if (!peerCommonNames.values().isEmpty() && !peerHostnames.values().isEmpty()) {
      throw new EtcdMemberStartException(
          "--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive");
    }
    Admission admission = admission(peerCrlFile, peerCommonNames, peerHostnames);
    boolean encrypted = urls.stream().anyMatch(EndpointUrl::isEncrypted);
    if ((peerCertFile != null || peerKeyFile != null)
        && (encrypted
            || isSet(peerTrustedCaFile)
            || (peerClientCertAuth && peerTrustedCaFile != null))) {
      return peerFromFiles(admission).restrictedTo(parameters.parameters());
    }
    if (encrypted && !peerAutoTls) {
      throw new EtcdMemberStartException(
          "an https:// URL for peers needs --peer-cert-file, --peer-key-file and"
              + " --peer-trusted-ca-file"
              + ADVICE
              + ", or use --peer-auto-tls");
    }
    refuse(peerChecks(), "peers are not verified; " + PEER_ADVICE);
    if (urls.stream().anyMatch(url -> url.isUnixSocket() || !url.isLocal())) {
      warnOfUnauthenticatedPeers();
    }
    return EtcdConfig.Certificates.selfSigned(dataDirectory.resolve("fixtures/peer"))
        .restrictedTo(parameters.parameters());
  }

  /**
   * As in etcd, a member without a CA file verifies the peers that it connects to against the
   * system's CAs, and those that connect to it only with --peer-client-cert-auth.
   */
  private EtcdConfig.Certificates peerFromFiles(Admission admission) {
    Path trust = isSet(peerTrustedCaFile) ? peerTrustedCaFile : systemCasForPeers(admission);
    EtcdConfig.Certificates listener =
        fromFiles(
            "--peer-cert-file",
            peerCertFile,
            "--peer-key-file",
            peerKeyFile,
            isSet(peerTrustedCaFile) || peerClientCertAuth ? trust : null,
            admission);
    if (peerClientCertFile != null && peerClientKeyFile != null) {
      return listener.withOutgoing(
          new EtcdConfig.Certificates(peerClientCertFile, peerClientKeyFile, trust, admission));
    }
    if (peerClientCertFile != null || peerClientKeyFile != null) {
      LOG.warn(
          "--peer-client-cert-file and --peer-client-key-file must be given together; using"
              + " --peer-cert-file for connections to peers");
    }
    return listener.withOutgoing(
        new EtcdConfig.Certificates(listener.chain(), listener.key(), trust, admission));
  }

  private Path systemCasForPeers(Admission admission) {
    if (!peerClientCertAuth) {
      refuse(peerChecks(), "peers are not verified; set --peer-trusted-ca-file");
      warnOfUnauthenticatedPeers();
    } else if (peerTrustedCaFile != null) {
      throw new EtcdMemberStartException(
          "--peer-trusted-ca-file is empty, but --peer-client-cert-auth needs a CA: set it to the"
              + " peers' CA");
    } else if (admission.commonNames().isEmpty() && admission.hostnames().isEmpty()) {
      throw new EtcdMemberStartException(
          "--peer-client-cert-auth without a CA file would admit a certificate from any public CA:"
              + " set --peer-trusted-ca-file, --peer-cert-allowed-cn or"
              + " --peer-cert-allowed-hostname");
    }
    Path system = systemCas("--peer-trusted-ca-file");
    if (peerClientCertAuth) {
      LOG.warn(
          "--peer-trusted-ca-file is not set, so peers are admitted with a certificate from any CA"
              + " in {} that has an allowed name",
          system);
    }
    return system;
  }

  private static void warnOfUnauthenticatedPeers() {
    LOG.warn(
        "peers are not authenticated: any process that can connect to --listen-peer-urls can read"
            + " and change all data; {}",
        PEER_ADVICE);
  }

  private Path systemCas(String flag) {
    if (systemCaFile != null && !systemCaFile.isEmpty()) {
      return Path.of(systemCaFile);
    }
    return HostCas.bundle()
        .orElseThrow(() ->
            new EtcdMemberStartException(
                "this host has no CA bundle to verify certificates with: set " + flag + ADVICE));
  }

  private static Admission admission(String crlFile, CommaList commonNames, CommaList hostnames) {
    return new Admission(
        crlFile.isEmpty() ? Optional.empty() : Optional.of(Path.of(crlFile)),
        commonNames.values(),
        hostnames.values());
  }

  private static EtcdConfig.Certificates fromFiles(
      String chainFlag,
      @Nullable Path chain,
      String keyFlag,
      @Nullable Path key,
      @Nullable Path trust,
      Admission admission) {
    if (chain == null || key == null) {
      throw new EtcdMemberStartException(
          "missing %s: a certificate and its key must be given together"
              .formatted(chain == null ? chainFlag : keyFlag));
    }
    return new EtcdConfig.Certificates(chain, key, trust, admission);
  }
}
