package kontiki.pki.ca.internal.x509;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;

/** Side-effect-free checks of certificates, chains and keys. Stateless and thread-safe. */
public final class CertificateChecks {
  public static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  public static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

  private CertificateChecks() {}

  /** Returns why a leaf certificate no longer matches its spec; empty if it matches. */
  public static Optional<String> mismatchReason(
      X509Certificate certificate,
      PrivateKey key,
      LeafCertificateSpec leaf,
      X509Certificate ca,
      Instant now) {
    if (!Certificates.isSignedBy(certificate, ca)) {
      return Optional.of("not signed by the current CA");
    }
    if (isPostdated(certificate, ca, now)) {
      return Optional.of("not valid yet");
    }
    return SubjectIdentity.of(certificate).hasExtraAttributes()
        ? Optional.of("wrong subject")
        : mismatchReason(certificate, key, leaf, now);
  }

  /** Returns why a leaf differs from its spec, ignoring the issuer and extra subject attributes. */
  public static Optional<String> mismatchReason(
      X509Certificate certificate, PrivateKey key, LeafCertificateSpec leaf, Instant now) {
    if (certificate.getNotAfter().toInstant().isBefore(now)) {
      return Optional.of("expired");
    }
    if (!Pem.matches(certificate, key)) {
      return Optional.of("the key does not match");
    }
    if (!extendedKeyUsages(certificate).equals(extendedKeyUsages(leaf.use()))) {
      return Optional.of("wrong extended key usage");
    }
    if (!SubjectIdentity.of(certificate).matches(leaf)) {
      return Optional.of("wrong subject");
    }
    Set<String> missing = canonical(leaf.sans());
    missing.removeAll(canonical(Certificates.sans(certificate)));
    return missing.isEmpty() ? Optional.empty() : Optional.of("missing SANs " + missing);
  }

  /**
   * Returns why a chain does not verify against any of the CAs; empty if it verifies.
   *
   * @param at the time at which all certificates must be valid
   */
  public static Optional<String> chainError(
      List<X509Certificate> chain, Collection<X509Certificate> cas, Instant at) {
    try {
      Set<TrustAnchor> anchors = new HashSet<>();
      cas.forEach(ca -> anchors.add(new TrustAnchor(ca, null)));
      PKIXParameters parameters = new PKIXParameters(anchors);
      parameters.setRevocationEnabled(false);
      parameters.setDate(Date.from(at));
      // A server's chain can continue with the CA itself and its issuers.
      List<X509Certificate> path =
          Stream.concat(
                  chain.stream().limit(1),
                  chain.stream().skip(1).takeWhile(one -> !cas.contains(one)))
              .toList();
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
      return Optional.empty();
    } catch (CertPathValidatorException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("PKIX chain validation is not available in this JDK", e);
    }
  }

  public static Set<String> extendedKeyUsages(X509Certificate certificate) {
    try {
      List<String> purposes = certificate.getExtendedKeyUsage();
      return purposes == null ? Set.of() : new HashSet<>(purposes);
    } catch (CertificateParsingException e) {
      return Set.of();
    }
  }

  public static Set<String> extendedKeyUsages(LeafCertificateSpec.Use use) {
    Set<String> purposes = new HashSet<>();
    if (use.server) {
      purposes.add(SERVER_AUTH);
    }
    if (use.client) {
      purposes.add(CLIENT_AUTH);
    }
    return purposes;
  }

  private static Set<String> canonical(List<String> sans) {
    return sans.stream()
        .map(SubjectAltNames::canonical)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the time at which two thirds of the validity period have passed. */
  public static Instant renewalTime(X509Certificate certificate) {
    Instant notBefore = certificate.getNotBefore().toInstant();
    Duration validity = Duration.between(notBefore, certificate.getNotAfter().toInstant());
    return notBefore.plus(validity.multipliedBy(2).dividedBy(3));
  }

  /**
   * Returns whether a certificate is not valid yet although its CA is, as after the clock was set
   * back. A time before the CA's suggests that the clock is wrong now, and a new leaf would not
   * help.
   */
  public static boolean isPostdated(X509Certificate certificate, X509Certificate ca, Instant now) {
    return now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isBefore(ca.getNotBefore().toInstant());
  }
}
