package kontiki.pki.ca;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import kontiki.base.Internal;

/** Inspects X.509 certificates. Stateless. */
@Internal
public final class Certificates {
  private static final int KEY_CERT_SIGN = 5;

  private Certificates() {}

  /** Returns whether the CA is the issuer, and its key verifies the signature. */
  public static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
    if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Returns why a certificate cannot be used as a CA; empty if it can. */
  public static Optional<String> caError(X509Certificate certificate, Instant now) {
    return isCa(certificate)
        ? validityError(certificate, now)
        : Optional.of("is not allowed to sign certificates");
  }

  /** Returns why a certificate is outside its validity period; empty if it is valid now. */
  public static Optional<String> validityError(X509Certificate certificate, Instant now) {
    Instant notAfter = certificate.getNotAfter().toInstant();
    Instant notBefore = certificate.getNotBefore().toInstant();
    if (notAfter.isBefore(now)) {
      return Optional.of("expired on " + notAfter);
    }
    return notBefore.isAfter(now)
        ? Optional.of("is not valid before " + notBefore + ": check this host's clock")
        : Optional.empty();
  }

  /** Returns whether the certificate may sign other certificates. */
  public static boolean isCa(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return certificate.getBasicConstraints() >= 0 && (usage == null || usage[KEY_CERT_SIGN]);
  }

  /** Returns the DNS names and IP addresses in the certificate's SANs. */
  public static List<String> sans(X509Certificate certificate) {
    List<String> names = new ArrayList<>();
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      for (List<?> name : all == null ? List.<List<?>>of() : all) {
        if (name.get(1) instanceof String text) {
          names.add(text);
        }
      }
    } catch (CertificateParsingException e) {
      return List.of();
    }
    return names;
  }
}
