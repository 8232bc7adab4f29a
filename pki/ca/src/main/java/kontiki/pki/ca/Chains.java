package kontiki.pki.ca;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Side-effect-free checks of certificates, chains and keys. Stateless and thread-safe. */
final class Chains {
  static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

  private static final int KEY_CERT_SIGN = 5;

  private Chains() {}

  static boolean signedBy(X509Certificate certificate, X509Certificate authority) {
    if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Returns why a leaf certificate no longer matches its spec; empty if it matches. */
  static Optional<String> unfit(
      X509Certificate certificate,
      PrivateKey key,
      LeafPlan leaf,
      X509Certificate authority,
      Instant now) {
    if (!signedBy(certificate, authority)) {
      return Optional.of("not signed by the current CA");
    }
    return Holder.of(certificate).hasMore()
        ? Optional.of("wrong subject")
        : unfit(certificate, key, leaf, now);
  }

  /**
   * Returns why a leaf certificate does not match its spec, ignoring the issuer and extra subject
   * attributes.
   */
  static Optional<String> unfit(
      X509Certificate certificate, PrivateKey key, LeafPlan leaf, Instant now) {
    if (certificate.getNotAfter().toInstant().isBefore(now)) {
      return Optional.of("expired");
    }
    if (!Pem.matches(certificate, key)) {
      return Optional.of("the key does not match");
    }
    if (!purposes(certificate).equals(purposes(leaf.use()))) {
      return Optional.of("wrong extended key usage");
    }
    if (!Holder.of(certificate).is(leaf)) {
      return Optional.of("wrong subject");
    }
    Set<String> missing = canonical(leaf.sans());
    missing.removeAll(canonical(sans(certificate)));
    return missing.isEmpty() ? Optional.empty() : Optional.of("missing SANs " + missing);
  }

  /**
   * Returns why a chain does not verify against any of the CAs; empty if it verifies.
   *
   * @param at the time at which all certificates must be valid
   */
  static Optional<String> broken(
      List<X509Certificate> chain, Collection<X509Certificate> authorities, Instant at) {
    try {
      Set<TrustAnchor> anchors = new HashSet<>();
      authorities.forEach(authority -> anchors.add(new TrustAnchor(authority, null)));
      PKIXParameters parameters = new PKIXParameters(anchors);
      parameters.setRevocationEnabled(false);
      parameters.setDate(Date.from(at));
      var result =
          CertPathValidator.getInstance("PKIX")
              .validate(
                  CertificateFactory.getInstance("X.509").generateCertPath(chain), parameters);
      assert result != null;
      return Optional.empty();
    } catch (CertPathValidatorException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("PKIX chain validation is not available in this JDK", e);
    }
  }

  /** Returns why a certificate cannot be used as a CA; empty if it can. */
  static Optional<String> unfitAsAuthority(X509Certificate certificate, Instant now) {
    return isAuthority(certificate)
        ? untimely(certificate, now)
        : Optional.of("is not allowed to sign certificates");
  }

  /** Returns why a certificate is outside its validity period; empty if it is valid now. */
  static Optional<String> untimely(X509Certificate certificate, Instant now) {
    Instant until = certificate.getNotAfter().toInstant();
    Instant from = certificate.getNotBefore().toInstant();
    if (until.isBefore(now)) {
      return Optional.of("expired on " + until);
    }
    return from.isAfter(now)
        ? Optional.of("is not valid before " + from + ": check this host's clock")
        : Optional.empty();
  }

  /** Returns whether the certificate may sign other certificates. */
  static boolean isAuthority(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return certificate.getBasicConstraints() >= 0 && (usage == null || usage[KEY_CERT_SIGN]);
  }

  /** Returns the DNS names and IP addresses in the certificate's SANs. */
  static List<String> sans(X509Certificate certificate) {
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

  static Set<String> purposes(X509Certificate certificate) {
    try {
      List<String> purposes = certificate.getExtendedKeyUsage();
      return purposes == null ? Set.of() : new HashSet<>(purposes);
    } catch (CertificateParsingException e) {
      return Set.of();
    }
  }

  static Set<String> purposes(LeafPlan.Use use) {
    Set<String> purposes = new HashSet<>();
    if (use.server) {
      purposes.add(SERVER_AUTH);
    }
    if (use.client) {
      purposes.add(CLIENT_AUTH);
    }
    return purposes;
  }

  /**
   * Derives the public key of an RSA private key. For an EC key, it is available only from the
   * certificate.
   */
  static PublicKey publicKeyOf(PrivateKey key, String origin) {
    if (key instanceof RSAPrivateCrtKey rsa) {
      try {
        return KeyFactory.getInstance("RSA")
            .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
      } catch (GeneralSecurityException e) {
        throw new PkiException(origin + ": cannot derive the public key", e);
      }
    }
    throw new PkiException(
        origin
            + ": is not an RSA key: write the public key next to it with `openssl pkey -pubout`");
  }

  private static Set<String> canonical(List<String> sans) {
    return sans.stream().map(HostNames::canonical).collect(Collectors.toCollection(HashSet::new));
  }
}
