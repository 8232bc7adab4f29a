package kontiki.orchestrator.apiserver.authentication;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.ca.CertificateSubject;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.TlsIdentity;

/**
 * Authenticates client certificates that the listener has verified. The common name is the user and
 * the organizations are the groups. A certificate from the node CA is valid only for a node,
 * because that CA signs kubelet requests and must not be able to create an administrator.
 * Thread-safe.
 */
public final class CertificateAuthenticator {
  /** The cache is cleared when it reaches this many chains. */
  private static final int MAX_CACHE_SIZE = 10_000;

  private final Supplier<List<X509Certificate>> clientCas;
  private final Supplier<List<X509Certificate>> nodeCas;

  /** Cached because verifying a signature costs more than the rest of most requests. */
  private final Map<List<X509Certificate>, CacheEntry> cache = new ConcurrentHashMap<>();

  /** The user of a chain, valid while the CAs are unchanged and no certificate has expired. */
  private record CacheEntry(
      ApiUserInfo user,
      List<X509Certificate> clients,
      List<X509Certificate> nodes,
      Instant until) {}

  /** Creates an authenticator. Client CAs may sign for any user, and node CAs only for nodes. */
  public CertificateAuthenticator(
      Supplier<List<X509Certificate>> clientCas, Supplier<List<X509Certificate>> nodeCas) {
    this.clientCas = clientCas;
    this.nodeCas = nodeCas;
  }

  /**
   * @param chain the chain, leaf first, already verified against the union of all CAs
   */
  public ApiUserInfo authenticate(List<X509Certificate> chain) {
    return authenticate(chain, Instant.now());
  }

  ApiUserInfo authenticate(List<X509Certificate> chain, Instant now) {
    List<X509Certificate> clients = clientCas.get();
    List<X509Certificate> nodes = nodeCas.get();
    CacheEntry cached = cache.get(chain);
    if (cached != null
        && now.isBefore(cached.until())
        && cached.clients().equals(clients)
        && cached.nodes().equals(nodes)) {
      return cached.user();
    }
    ApiUserInfo subject = authenticate(chain, clients, nodes);
    ApiUserInfo user =
        new ApiUserInfo(
                subject.name(), subject.uid(), subject.groups(), credentialId(chain.getFirst()))
            .authenticated();
    if (cache.size() >= MAX_CACHE_SIZE) {
      cache.clear();
    }
    Instant nextExpiry =
        Stream.of(chain, clients, nodes)
            .flatMap(List::stream)
            .map(certificate -> certificate.getNotAfter().toInstant())
            .filter(now::isBefore)
            .min(Comparator.naturalOrder())
            .orElse(now);
    cache.put(chain, new CacheEntry(user, clients, nodes, nextExpiry));
    return user;
  }

  private static ApiUserInfo authenticate(
      List<X509Certificate> chain, List<X509Certificate> clients, List<X509Certificate> nodes) {
    ApiUserInfo user = user(chain.getFirst());
    if (isTrusted(chain, clients)) {
      return user;
    }
    if (!isTrusted(chain, nodes)) {
      throw ApiErrors.unauthorized();
    }
    if (user.nodeName().isEmpty()) {
      throw new StatusException(
          401,
          "Unauthorized",
          "a certificate from the node CA is only valid for users system:node:* in the group"
              + " system:nodes, not for "
              + user.name());
    }
    return new ApiUserInfo(user.name(), "", List.of(ApiUserInfo.NODES_GROUP), Map.of());
  }

  /** Identifies the certificate in audit events, admission requests and CSRs. */
  private static Map<String, List<String>> credentialId(X509Certificate certificate) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
      return Map.of(
          ServiceAccountTokenIssuer.CREDENTIAL_ID,
          List.of("X509SHA256=" + HexFormat.of().formatHex(digest)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot hash a verified client certificate", e);
    }
  }

  /**
   * Returns whether a handshake would now accept the chain with only these CAs. The real handshake
   * does not show that: it is in the past, accepts any of the server's CAs, and ignores surplus
   * certificates. The CA's own dates do not count, so that a CA can be rotated outside them.
   */
  static boolean isTrusted(List<X509Certificate> chain, List<X509Certificate> cas) {
    if (cas.isEmpty()) {
      return false;
    }
    try {
      chain.getFirst().checkValidity();
      TlsIdentity.ofPem(null, null, cas.stream().map(Pem::encode).collect(Collectors.joining()))
          .trustManager()
          .checkClientTrusted(chain.toArray(X509Certificate[]::new), "EC");
      return true;
    } catch (CertificateException untrusted) {
      return false;
    }
  }

  static ApiUserInfo user(X509Certificate certificate) {
    try {
      CertificateSubject subject = CertificateSubject.of(certificate);
      if (subject.user().isEmpty()) {
        throw ApiErrors.unauthorized();
      }
      return new ApiUserInfo(
          subject.user(),
          CertificateSubject.uid(certificate.getSubjectX500Principal()),
          subject.organizations(),
          Map.of());
    } catch (PkiException ambiguous) {
      throw new StatusException(
          401, "Unauthorized", "client certificate: " + ambiguous.getMessage());
    }
  }
}
