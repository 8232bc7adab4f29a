package kontiki.kvstore.server;

import java.nio.file.Path;
import java.util.Optional;
import kontiki.pki.transport.Admission;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * TLS flags for client and peer connections. As in etcd, setting a trusted CA file requires the
 * other side to present a certificate signed by that CA.
 */
final class EtcdTlsOptions {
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

  boolean encryptsClients() {
    return autoTls || certFile != null;
  }

  boolean encryptsPeers() {
    return peerAutoTls || peerCertFile != null;
  }

  /**
   * Returns the certificates for client connections.
   *
   * @param required whether any client URL uses TLS
   * @return null if clients are served only without TLS
   * @throws EtcdMemberStartException if a required flag is missing
   */
  EtcdConfig.@Nullable Certificates client(Path dataDirectory, boolean required) {
    if (clientCertAuth && required && trustedCaFile == null) {
      throw new EtcdMemberStartException(
          "--client-cert-auth needs --trusted-ca-file, the client CA");
    }
    Admission admission = admission(clientCrlFile, CommaList.EMPTY, clientHostnames);
    if (certFile != null || keyFile != null) {
      return fromFiles("--cert-file", certFile, "--key-file", keyFile, trustedCaFile, admission);
    }
    if (autoTls) {
      return EtcdConfig.Certificates.selfSigned(dataDirectory.resolve("fixtures/client"));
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
   * @param url this member's peer listen URL
   * @throws EtcdMemberStartException if a required flag is missing
   */
  EtcdConfig.Certificates peer(Path dataDirectory, EndpointUrl url) {
    if (!peerCommonNames.values().isEmpty() && !peerHostnames.values().isEmpty()) {
      throw new EtcdMemberStartException(
          "--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive");
    }
    if (peerCertFile != null || peerKeyFile != null) {
      if (peerTrustedCaFile == null) {
        throw new EtcdMemberStartException(
            "--peer-cert-file needs --peer-trusted-ca-file, the peer CA" + ADVICE);
      }
      Admission admission = admission(peerCrlFile, peerCommonNames, peerHostnames);
      return fromFiles(
          "--peer-cert-file",
          peerCertFile,
          "--peer-key-file",
          peerKeyFile,
          peerTrustedCaFile,
          admission);
    }
    if (url.isEncrypted() && !peerAutoTls) {
      throw new EtcdMemberStartException(
          "an https:// URL for peers needs --peer-cert-file, --peer-key-file and"
              + " --peer-trusted-ca-file"
              + ADVICE
              + ", or use --peer-auto-tls");
    }
    return EtcdConfig.Certificates.selfSigned(dataDirectory.resolve("fixtures/peer"));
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
