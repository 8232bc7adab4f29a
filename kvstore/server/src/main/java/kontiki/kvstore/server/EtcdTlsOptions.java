package kontiki.kvstore.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.pki.transport.Admission;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * TLS flags for client and peer connections. As in etcd, setting a trusted CA file requires the
 * other side to present a certificate signed by that CA.
 */
final class EtcdTlsOptions {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdTlsOptions.class);

  /** The CA bundles of Debian, Red Hat, SUSE and Alpine. */
  private static final List<String> SYSTEM_CA_FILES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");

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
    boolean verifies = clientCertAuth || trustedCaFile != null;
    boolean restricts = !admission.equals(Admission.EVERYBODY);
    if ((verifies || restricts) && !urls.stream().allMatch(EndpointUrl::isEncrypted)) {
      LOG.warn(
          "clients of http:// and unix:// URLs are admitted without a certificate:"
              + " --client-cert-auth, --trusted-ca-file and the related flags apply only to"
              + " https:// and unixs://");
    }
    if (required && restricts && !verifies) {
      throw new EtcdMemberStartException(
          "--client-crl-file and --client-cert-allowed-* cannot be enforced, because clients need"
              + " no certificate: set --trusted-ca-file");
    }
    Path trust = trustedCaFile;
    if (required && clientCertAuth && trust == null) {
      trust = systemCas("--trusted-ca-file");
      LOG.warn(
          "--trusted-ca-file is not set, so clients are admitted with a certificate from any CA in"
              + " {}",
          trust);
    }
    if (certFile != null || keyFile != null) {
      return fromFiles("--cert-file", certFile, "--key-file", keyFile, trust, admission)
          .restrictedTo(parameters.parameters());
    }
    if (autoTls) {
      return EtcdConfig.Certificates.selfSigned(
              dataDirectory.resolve("fixtures/client"), trust, admission)
          .restrictedTo(parameters.parameters());
    }
    if (required) {
      throw new EtcdMemberStartException(
          "an https:// URL for clients needs --cert-file and --key-file"
              + ADVICE
              + ", or use --auto-tls");
    }
    return null;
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
    boolean verifies =
        peerClientCertAuth || peerTrustedCaFile != null || !admission.equals(Admission.EVERYBODY);
    if ((peerCertFile != null || peerKeyFile != null) && (encrypted || peerTrustedCaFile != null)) {
      return peerFromFiles(admission).restrictedTo(parameters.parameters());
    }
    if (encrypted && !peerAutoTls) {
      throw new EtcdMemberStartException(
          "an https:// URL for peers needs --peer-cert-file, --peer-key-file and"
              + " --peer-trusted-ca-file"
              + ADVICE
              + ", or use --peer-auto-tls");
    }
    if (encrypted && verifies) {
      throw new EtcdMemberStartException(
          "--peer-auto-tls cannot verify peers, but --peer-client-cert-auth, --peer-trusted-ca-file"
              + " or a related flag asks for that: remove that flag, or set --peer-cert-file and"
              + " --peer-key-file");
    }
    if (verifies || urls.stream().anyMatch(url -> url.isUnixSocket() || !url.isLocal())) {
      warnOfUnauthenticatedPeers();
    }
    var generated =
        EtcdConfig.Certificates.selfSigned(
            dataDirectory.resolve("fixtures/peer"), null, Admission.EVERYBODY);
    return encrypted ? generated.restrictedTo(parameters.parameters()) : generated;
  }

  /**
   * As in etcd, a member without a CA file verifies the peers that it connects to against the
   * system's CAs, and those that connect to it only with --peer-client-cert-auth.
   */
  private EtcdConfig.Certificates peerFromFiles(Admission admission) {
    Path trust =
        peerTrustedCaFile == null ? systemCas("--peer-trusted-ca-file") : peerTrustedCaFile;
    boolean verifiesIncoming = peerTrustedCaFile != null || peerClientCertAuth;
    if (!verifiesIncoming && !admission.equals(Admission.EVERYBODY)) {
      throw new EtcdMemberStartException(
          "--peer-crl-file and --peer-cert-allowed-* cannot be enforced, because peers are not"
              + " verified: set --peer-trusted-ca-file");
    }
    if (!verifiesIncoming) {
      warnOfUnauthenticatedPeers();
    } else if (peerTrustedCaFile == null) {
      LOG.warn(
          "--peer-trusted-ca-file is not set, so peers are admitted with a certificate from any CA"
              + " in {}",
          trust);
    }
    EtcdConfig.Certificates listener =
        fromFiles(
            "--peer-cert-file",
            peerCertFile,
            "--peer-key-file",
            peerKeyFile,
            verifiesIncoming ? trust : null,
            admission);
    return listener.withOutgoing(
        peerClientCertFile == null && peerClientKeyFile == null
            ? new EtcdConfig.Certificates(listener.chain(), listener.key(), trust, admission)
            : fromFiles(
                "--peer-client-cert-file",
                peerClientCertFile,
                "--peer-client-key-file",
                peerClientKeyFile,
                trust,
                admission));
  }

  private static void warnOfUnauthenticatedPeers() {
    LOG.warn(
        "peers are not authenticated: any process that can connect to --listen-peer-urls can read"
            + " and change all data; use https:// with --peer-cert-file, --peer-key-file and"
            + " --peer-trusted-ca-file");
  }

  private Path systemCas(String flag) {
    if (systemCaFile != null && !systemCaFile.isEmpty()) {
      return Path.of(systemCaFile);
    }
    return SYSTEM_CA_FILES.stream()
        .map(Path::of)
        .filter(Files::exists)
        .findFirst()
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
          "missing "
              + (chain == null ? chainFlag : keyFlag)
              + ": a certificate and its key must be given together");
    }
    return new EtcdConfig.Certificates(chain, key, trust, admission);
  }
}
