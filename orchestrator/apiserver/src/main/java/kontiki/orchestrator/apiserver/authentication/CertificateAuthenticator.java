package kontiki.orchestrator.apiserver.authentication;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.ca.CertificateExpiry;
import kontiki.pki.ca.CertificateSubject;
import kontiki.pki.ca.PkiException;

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

  /** The user of a chain, valid while the CAs are unchanged. */
  private record CacheEntry(
      ApiUserInfo user, List<X509Certificate> clients, List<X509Certificate> nodes) {}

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
    if (CertificateExpiry.hasExpired(chain.getFirst())) {
      throw ApiErrors.unauthorized();
    }
    List<X509Certificate> clients = clientCas.get();
    List<X509Certificate> nodes = nodeCas.get();
    CacheEntry cached = cache.get(chain);
    if (cached != null && cached.clients().equals(clients) && cached.nodes().equals(nodes)) {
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
    cache.put(chain, new CacheEntry(user, clients, nodes));
    return user;
  }

  private static ApiUserInfo authenticate(
      List<X509Certificate> chain, List<X509Certificate> clients, List<X509Certificate> nodes) {
    X509Certificate last = chain.getLast();
    ApiUserInfo user = user(chain.getFirst());
    if (isSignedBy(last, clients)) {
      return user;
    }
    if (!isSignedBy(last, nodes)) {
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

  static boolean isSignedBy(X509Certificate certificate, List<X509Certificate> cas) {
    for (X509Certificate ca : cas) {
      if (certificate.equals(ca)) {
        return true;
      }
      if (certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
        try {
          certificate.verify(ca.getPublicKey());
          return true;
        } catch (GeneralSecurityException e) {
          // Another CA with the same subject may have signed it.
          continue;
        }
      }
    }
    return false;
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
