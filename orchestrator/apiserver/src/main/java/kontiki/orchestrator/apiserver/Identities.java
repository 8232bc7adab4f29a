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
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.ProxyAuthenticator;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokens;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/** The certificates, CAs and keys of an API server. Thread-safe. */
final class Identities {
  private final TlsIdentity server;
  private final TlsIdentity clients;
  private final @Nullable TlsIdentity nodes;
  private final @Nullable TlsIdentity frontProxy;
  private final @Nullable TlsIdentity proxies;
  private final String issuer;
  private final @Nullable PrivateKey signingKey;
  private final List<PublicKey> verifyingKeys;

  private Identities(
      ApiServerConfiguration configuration,
      @Nullable PrivateKey signingKey,
      List<PublicKey> verifyingKeys) {
    List<Path> trusted = new ArrayList<>(configuration.clientAuthorities());
    trusted.addAll(configuration.nodeAuthorities());
    AuthenticationSettings.Proxy proxy = configuration.access().authentication().proxy();
    if (proxy != null) {
      trusted.add(proxy.authority());
    }
    this.proxies = proxy == null ? null : TlsIdentity.trusting(proxy.authority());
    this.server =
        TlsIdentity.load(
            configuration.certificate(), configuration.privateKey(), trusted.toArray(Path[]::new));
    this.clients = TlsIdentity.trusting(configuration.clientAuthorities().toArray(Path[]::new));
    this.nodes =
        configuration.nodeAuthorities().isEmpty()
            ? null
            : TlsIdentity.trusting(configuration.nodeAuthorities().toArray(Path[]::new));
    ApiServerConfiguration.FrontProxy own = configuration.frontProxy();
    this.frontProxy =
        own == null ? null : TlsIdentity.load(own.certificate(), own.privateKey(), own.authority());
    this.issuer = configuration.accounts().issuer();
    this.signingKey = signingKey;
    this.verifyingKeys = verifyingKeys;
  }

  /**
   * @throws PkiException if a file is missing, unreadable, or does not match the others
   */
  static Identities load(ApiServerConfiguration configuration) {
    ApiServerConfiguration.Accounts accounts = configuration.accounts();
    Path signing = accounts.signingKey();
    PrivateKey signingKey =
        signing == null ? null : Pem.privateKey(read(signing), signing.toString());
    List<PublicKey> verifying = new ArrayList<>();
    for (Path file : accounts.verifyingKeys()) {
      verifying.add(Pem.publicKey(read(file), file.toString()));
    }
    Identities identities = new Identities(configuration, signingKey, verifying);
    requireValid(configuration.certificate(), identities.server.certificateChain().getFirst());
    identities.requireNamedProxies(configuration.access().authentication());
    return identities;
  }

  /**
   * Fails early, because an expired certificate would otherwise only show up as TLS errors in
   * clients.
   */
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
        && proxy.trust().names().isEmpty()
        && proxyAuthorities().stream().anyMatch(clientAuthorities()::contains)) {
      throw new PkiException(
          proxy.authority()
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

  List<X509Certificate> clientAuthorities() {
    return clients.trustAnchors();
  }

  List<X509Certificate> nodeAuthorities() {
    return nodes == null ? List.of() : nodes.trustAnchors();
  }

  /** Returns the client identity for calls to aggregated API servers, or null if there is none. */
  @Nullable TlsIdentity frontProxy() {
    return frontProxy;
  }

  /** Returns the CAs of authenticating proxies, or an empty list if none is configured. */
  List<X509Certificate> proxyAuthorities() {
    return proxies == null ? List.of() : proxies.trustAnchors();
  }

  /**
   * Returns the data that extension API servers need to trust this server and its clients. The node
   * CA is left out because they would accept any user name that it signs.
   */
  JsonObject published(AuthenticationSettings settings) {
    JsonObject published = JsonObject.of("client-ca-file", pem(clientAuthorities()));
    AuthenticationSettings.Proxy proxy = settings.proxy();
    if (proxy != null) {
      ProxyAuthenticator.Trust trust = proxy.trust();
      published
          .put("requestheader-client-ca-file", pem(proxyAuthorities()))
          .put("requestheader-allowed-names", Json.writeText(trust.names()))
          .put("requestheader-username-headers", Json.writeText(trust.userHeaders()))
          .put("requestheader-uid-headers", "[\"X-Remote-Uid\"]")
          .put("requestheader-group-headers", Json.writeText(trust.groupHeaders()))
          .put("requestheader-extra-headers-prefix", Json.writeText(trust.extraPrefixes()));
    }
    return published;
  }

  private static String pem(List<X509Certificate> authorities) {
    return authorities.stream().map(Pem::encode).collect(Collectors.joining());
  }

  /** Creates the signer and verifier of service account tokens. */
  ServiceAccountTokens tokens(InstantSource clock, ServiceAccountTokens.Bound bound) {
    return new ServiceAccountTokens(issuer, signingKey, verifyingKeys, clock, bound);
  }
}
