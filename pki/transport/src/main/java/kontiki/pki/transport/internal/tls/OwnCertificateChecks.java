package kontiki.pki.transport.internal.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import kontiki.base.tls.ChainVerifier.Usage;
import kontiki.pki.ca.PkiException;

/** Checks a certificate that this process is to present. Depends only on the JDK. Stateless. */
public final class OwnCertificateChecks {
  private static final String ANY_USAGE = "2.5.29.37.0";

  private OwnCertificateChecks() {}

  /**
   * Rejects a replacement that peers would refuse for a reason that the current certificate does
   * not give them.
   *
   * @param usages what the certificate is being used for
   */
  public static void requireNoWorse(
      X509Certificate current,
      X509Certificate replacement,
      Set<Usage> usages,
      Instant now,
      String origin) {
    if (isValidAt(current, now) && !isValidAt(replacement, now)) {
      throw new PkiException(
          "%s: the certificate is valid only from %s to %s"
              .formatted(
                  origin,
                  replacement.getNotBefore().toInstant(),
                  replacement.getNotAfter().toInstant()));
    }
    for (Usage usage : usages) {
      if (allows(current, usage, origin) && !allows(replacement, usage, origin)) {
        throw new PkiException(
            "%s: the certificate's extended key usage lacks %s"
                .formatted(origin, usage == Usage.SERVER ? "serverAuth" : "clientAuth"));
      }
    }
  }

  private static boolean isValidAt(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  private static boolean allows(X509Certificate certificate, Usage usage, String origin) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.contains(usage.oid()) || usages.contains(ANY_USAGE);
    } catch (CertificateParsingException e) {
      throw new PkiException(origin + ": the certificate's extended key usage is malformed", e);
    }
  }
}
