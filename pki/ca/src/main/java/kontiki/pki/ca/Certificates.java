package kontiki.pki.ca;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import kontiki.base.Internal;

/** Inspects X.509 certificates. Stateless. */
@Internal
public final class Certificates {
  private static final int KEY_CERT_SIGN = 5;
  private static final int MIN_RSA_BITS = 1024;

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

  /**
   * @throws PkiException if TLS cannot sign with the certificate's type of key
   */
  public static void requireSupportedKey(X509Certificate leaf, String origin) {
    boolean supported =
        switch (leaf.getPublicKey()) {
          case RSAPublicKey rsa ->
              rsa.getAlgorithm().equals("RSA") && rsa.getModulus().bitLength() >= MIN_RSA_BITS;
          case ECPublicKey ec -> hasNistCurve(ec);
          case EdECPublicKey edwards -> edwards.getParams().getName().equals("Ed25519");
          default -> false;
        };
    if (!supported) {
      throw new PkiException(
          ("%s: TLS does not support this %s key: use ECDSA with P-256, P-384 or P-521,"
                  + " Ed25519, or RSA with at least %s bits")
              .formatted(origin, leaf.getPublicKey().getAlgorithm(), MIN_RSA_BITS));
    }
  }

  /** Looks for the OIDs of an EC key and of its curve, which are adjacent. */
  private static boolean hasNistCurve(ECPublicKey key) {
    String encoded = HexFormat.of().formatHex(key.getEncoded());
    return encoded.contains("2a8648ce3d020106082a8648ce3d030107")
        || encoded.contains("2a8648ce3d020106052b81040022")
        || encoded.contains("2a8648ce3d020106052b81040023");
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
