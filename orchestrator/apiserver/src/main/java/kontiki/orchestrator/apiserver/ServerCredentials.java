package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.RequestHeaderAuthenticator;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer;
import kontiki.orchestrator.apiserver.signing.ExternalTokenSigner;
import kontiki.orchestrator.apiserver.signing.LocalTokenSigner;
import kontiki.orchestrator.apiserver.signing.TokenSigner;
import kontiki.orchestrator.apiserver.signing.VerificationKey;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.SecretCipher;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/** The certificates, CAs and keys of an API server. Thread-safe. */
final class ServerCredentials {
  private final TlsIdentity server;
  private final TlsIdentity clients;
  private final @Nullable TlsIdentity nodes;
  private final @Nullable TlsIdentity frontProxy;
  private final @Nullable TlsIdentity proxies;
  private final ApiServerConfiguration.ServiceAccounts accounts;
  private final @Nullable PrivateKey signingKey;
  private final List<PublicKey> verifyingKeys;

  private ServerCredentials(
      ApiServerConfiguration configuration,
      @Nullable PrivateKey signingKey,
      List<PublicKey> verifyingKeys) {
    List<Path> trusted = new ArrayList<>(configuration.serving().clientCaFiles());
    trusted.addAll(configuration.serving().nodeCaFiles());
    AuthenticationSettings.Proxy proxy =
        configuration.accessControl().access().authentication().proxy();
    if (proxy != null) {
      trusted.add(proxy.ca());
    }
    this.proxies = proxy == null ? null : TlsIdentity.trusting(proxy.ca());
    ApiServerConfiguration.ServingTls tls = configuration.serving().tls();
    this.server =
        TlsIdentity.load(tls.certificate(), tls.privateKey(), trusted.toArray(Path[]::new))
            .restrictedTo(tls.parameters());
    this.clients =
        TlsIdentity.trusting(configuration.serving().clientCaFiles().toArray(Path[]::new));
    this.nodes =
        configuration.serving().nodeCaFiles().isEmpty()
            ? null
            : TlsIdentity.trusting(configuration.serving().nodeCaFiles().toArray(Path[]::new));
    ApiServerConfiguration.FrontProxy proxyConfig = configuration.outbound().frontProxy();
    this.frontProxy =
        proxyConfig == null
            ? null
            : TlsIdentity.load(
                proxyConfig.certificate(), proxyConfig.privateKey(), proxyConfig.caFile());
    this.accounts = configuration.accessControl().accounts();
    this.signingKey = signingKey;
    this.verifyingKeys = verifyingKeys;
  }

  /** Returns why changed certificates or CAs are not in use. */
  Stream<String> reloadFailures() {
    return Stream.of(server, clients, nodes, frontProxy, proxies)
        .filter(Objects::nonNull)
        .flatMap(identity -> identity.reloadFailure().stream());
  }

  /**
   * @throws PkiException if a file is missing, unreadable, or does not match the others
   */
  static ServerCredentials load(ApiServerConfiguration configuration) {
    ApiServerConfiguration.ServiceAccounts accounts = configuration.accessControl().accounts();
    Path signing = accounts.signingKey();
    PrivateKey signingKey =
        signing == null ? null : Pem.privateKey(read(signing), signing.toString());
    List<PublicKey> verifying = new ArrayList<>();
    for (Path file : accounts.verifyingKeys()) {
      verifying.addAll(Pem.publicKeys(read(file), file.toString()));
    }
    ServerCredentials identities = new ServerCredentials(configuration, signingKey, verifying);
    requireValid(
        configuration.serving().tls().certificate(),
        identities.server.certificateChain().getFirst());
    identities.requireNamedProxies(configuration.accessControl().access().authentication());
    return identities;
  }

  /** Fails early, since an expired certificate would otherwise only cause TLS errors in clients. */
  private static void requireValid(Path file, X509Certificate certificate) {
    Instant now = InstantSource.system().instant();
    if (now.isAfter(certificate.getNotAfter().toInstant())) {
      throw new PkiException(
          file
              + ": the certificate expired at "
              + certificate.getNotAfter().toInstant()
              + ": renew it and restart");
    }
    if (now.isBefore(certificate.getNotBefore().toInstant())) {
      throw new PkiException(
          file
              + ": the certificate is not valid before "
              + certificate.getNotBefore().toInstant()
              + ": check the clock");
    }
  }

  /**
   * Requires allowed names if the proxy CA is also a client CA. Otherwise any client could claim to
   * be any user.
   */
  private void requireNamedProxies(AuthenticationSettings settings) {
    AuthenticationSettings.Proxy proxy = settings.proxy();
    if (proxy != null
        && proxy.trust().allowedNames().isEmpty()
        && proxyCas().stream().anyMatch(clientCas()::contains)) {
      throw new PkiException(
          proxy.ca()
              + ": this CA also signs client certificates: list the trusted proxies with"
              + " --requestheader-allowed-names");
    }
  }

  private static String read(Path file) {
    try {
      return TextFiles.readPem(file);
    } catch (IOException e) {
      throw new PkiException(file + ": cannot be read: " + e.getMessage(), e);
    }
  }

  TlsIdentity server() {
    return server;
  }

  List<X509Certificate> clientCas() {
    return clients.trustAnchors();
  }

  List<X509Certificate> nodeCas() {
    return nodes == null ? List.of() : nodes.trustAnchors();
  }

  /** Returns the client identity for calls to aggregated API servers, or null if there is none. */
  @Nullable TlsIdentity frontProxy() {
    return frontProxy;
  }

  /** Returns the CAs of authenticating proxies, or an empty list if none is configured. */
  List<X509Certificate> proxyCas() {
    return proxies == null ? List.of() : proxies.trustAnchors();
  }

  /**
   * Returns the data that extension API servers need to trust this server and its clients. The node
   * CA is left out because they would accept any user name that it signs.
   */
  JsonObject extensionAuthData(AuthenticationSettings settings) {
    JsonObject extensionAuthData = JsonObject.of("client-ca-file", pem(clientCas()));
    AuthenticationSettings.Proxy proxy = settings.proxy();
    if (proxy != null) {
      RequestHeaderAuthenticator.Config trust = proxy.trust();
      extensionAuthData
          .put("requestheader-client-ca-file", pem(proxyCas()))
          .put("requestheader-allowed-names", Json.writeText(trust.allowedNames()))
          .put("requestheader-username-headers", Json.writeText(trust.userHeaders()))
          .put(
              "requestheader-uid-headers",
              Json.writeText(
                  trust.uidHeaders().isEmpty() ? List.of("X-Remote-Uid") : trust.uidHeaders()))
          .put("requestheader-group-headers", Json.writeText(trust.groupHeaders()))
          .put("requestheader-extra-headers-prefix", Json.writeText(trust.extraPrefixes()));
    }
    return extensionAuthData;
  }

  private static String pem(List<X509Certificate> cas) {
    return cas.stream().map(Pem::encode).collect(Collectors.joining());
  }

  ServiceAccountTokenIssuer.TokenPolicy tokenPolicy() {
    return accounts.policy();
  }

  /** Returns a cipher that only the holders of the service account key can derive, if any. */
  Optional<SecretCipher> cipher(String label) {
    return Optional.ofNullable(signingKey).map(key -> SecretCipher.derive(key, label));
  }

  /** Opens the signer of service account tokens. The caller closes it. */
  TokenSigner openTokenSigner() {
    List<VerificationKey> keys = verifyingKeys.stream().map(VerificationKey::of).toList();
    Path socket = accounts.signingEndpoint();
    return socket == null
        ? new LocalTokenSigner(signingKey, keys)
        : ExternalTokenSigner.start(socket, keys);
  }
}
