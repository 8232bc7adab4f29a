package kontiki.pki.transport.internal.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import kontiki.base.tls.ForeignCertificates;
import kontiki.base.tls.HostCas;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;

/**
 * One generation of an identity, which a handshake uses from start to end. Immutable and
 * thread-safe.
 *
 * @param generation increases with each reload; contexts of an older generation are recreated
 * @param chain the leaf certificate first; empty if the identity has none
 * @param key null if and only if the chain is empty
 * @param anchors the CAs that peers must chain to; empty for the host's CAs
 * @param trust verifies peers against the anchors and the admission check
 */
public record TlsMaterial(
    long generation,
    List<X509Certificate> chain,
    @Nullable PrivateKey key,
    List<X509Certificate> anchors,
    PeerCertificateCheck admission,
    X509ExtendedTrustManager trust) {

  public static TlsMaterial of(
      long generation,
      List<X509Certificate> chain,
      @Nullable PrivateKey key,
      List<X509Certificate> anchors,
      PeerCertificateCheck admission) {
    // Only a bundle that was given as text can have such a CA, and it has no admission check.
    boolean isForeign = anchors.stream().anyMatch(ForeignCertificates::isNameless);
    return new TlsMaterial(
        generation,
        chain,
        key,
        anchors,
        admission,
        isForeign ? foreignTrustManager(anchors) : trustManager(anchors, admission));
  }

  public TlsMaterial withTrust(X509ExtendedTrustManager other) {
    return new TlsMaterial(generation, chain, key, anchors, admission, other);
  }

  /** Creates a JDK context that always uses this generation. */
  public SSLContext jdkContext() {
    KeyManager[] keys = {new IdentityKeyManager(() -> this)};
    try {
      if (anchors.stream().anyMatch(ForeignCertificates::isNameless)) {
        return ForeignCertificates.clientContext(keys, trust);
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new PkiException("cannot create a TLS context", e);
    }
  }

  /** Returns a trust manager for the anchors, or for the host's CAs if there are none. */
  public static X509ExtendedTrustManager trustManager(
      List<X509Certificate> anchors, PeerCertificateCheck admission) {
    try {
      if (anchors.isEmpty()) {
        return new DiagnosticTrustManager(
            new Ed25519CaTrustManager(HostCas.trustManager()), admission);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(parameters(anchors));
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager extended) {
          return new DiagnosticTrustManager(new Ed25519CaTrustManager(extended), admission);
        }
      }
      throw new IllegalStateException("no PKIX trust manager is available in this JDK");
    } catch (GeneralSecurityException e) {
      throw new PkiException("cannot use the trust bundle", e);
    }
  }

  /** Like {@link #trustManager}, but with Go's rules for the anchors, if there are any. */
  public static X509ExtendedTrustManager foreignTrustManager(List<X509Certificate> anchors) {
    return anchors.isEmpty()
        ? trustManager(anchors, PeerCertificateCheck.ALLOW_ALL)
        : new DiagnosticTrustManager(
            new ForeignTrustManager(anchors), PeerCertificateCheck.ALLOW_ALL);
  }

  /** Avoids a key store, whose initialization would take a client longer than its handshake. */
  private static CertPathTrustManagerParameters parameters(List<X509Certificate> anchors)
      throws GeneralSecurityException {
    Set<TrustAnchor> trusted =
        anchors.stream()
            .map(anchor -> new TrustAnchor(anchor, null))
            .collect(Collectors.toCollection(LinkedHashSet::new));
    PKIXBuilderParameters parameters = new PKIXBuilderParameters(trusted, new X509CertSelector());
    parameters.setRevocationEnabled(false);
    return new CertPathTrustManagerParameters(parameters);
  }
}
