package kontiki.base.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies another program's certificate by the rules of Go's {@code crypto/x509}, which are those
 * that Kubernetes applies. Unlike the JDK, Go also checks the trusted certificate itself, and
 * ignores the key usage of the leaf. An instance verifies one chain.
 */
public final class ChainVerifier {
  /** The extended key usage that the peer needs. */
  public enum Usage {
    SERVER("1.3.6.1.5.5.7.3.1"),
    CLIENT("1.3.6.1.5.5.7.3.2");

    private final String oid;

    Usage(String oid) {
      this.oid = oid;
    }

    public String oid() {
      return oid;
    }
  }

  private static final int MAX_SIGNATURE_CHECKS = 100;
  private static final int MIN_RSA_BITS = 1024;
  private static final int MAX_RSA_BITS = 8192;
  private static final int KEY_CERT_SIGN = 5;
  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final String BASIC_CONSTRAINTS = "2.5.29.19";
  private static final String NAME_CONSTRAINTS = "2.5.29.30";
  private static final String POLICY_CONSTRAINTS = "2.5.29.36";
  private static final Pattern UNDERSTOOD_EXTENSIONS =
      Pattern.compile("2\\.5\\.29\\.(15|17|19|3[012367]|54)");
  private static final Pattern SIGNATURE_ALGORITHMS =
      Pattern.compile("SHA(256|384|512)with(RSA|ECDSA)|RSASSA-PSS|Ed25519");

  private final List<X509Certificate> trusted;
  private final List<X509Certificate> intermediates;
  private final Usage usage;
  private int signatureChecks;

  /** Why the first issuer with a matching signature was refused. */
  private @Nullable CertificateException rejection;

  private ChainVerifier(
      List<X509Certificate> trusted, List<X509Certificate> intermediates, Usage usage) {
    this.trusted = trusted;
    this.intermediates = intermediates;
    this.usage = usage;
  }

  /**
   * Checks that a chain leads to a trusted certificate. The host name is not checked.
   *
   * @param presented the peer's certificate, and then any others
   * @throws CertificateException caused by a {@link CertPathBuilderException} if no trusted CA has
   *     signed the chain
   */
  public static void verify(
      List<X509Certificate> presented, List<X509Certificate> trusted, Usage usage)
      throws CertificateException {
    ChainVerifier verifier =
        new ChainVerifier(trusted, presented.subList(1, presented.size()), usage);
    X509Certificate leaf = presented.getFirst();
    verifier.checkAlone(leaf);
    if (!trusted.contains(leaf) && !verifier.reachesTrustedCa(List.of(leaf))) {
      throw verifier.rejection != null
          ? verifier.rejection
          : new CertificateException(new CertPathBuilderException("signed by an unknown CA"));
    }
  }

  private boolean reachesTrustedCa(List<X509Certificate> path) {
    X509Certificate child = path.getLast();
    for (X509Certificate issuer :
        Stream.concat(trusted.stream(), intermediates.stream()).toList()) {
      if (path.contains(issuer) || !hasSigned(issuer, child)) {
        continue;
      }
      List<X509Certificate> longer = new ArrayList<>(path);
      longer.add(issuer);
      try {
        checkAlone(issuer);
        checkIssuer(issuer, path);
        if (trusted.contains(issuer)) {
          checkPolicies(path, issuer);
          return true;
        }
      } catch (CertificateException invalid) {
        rejection = rejection == null ? invalid : rejection;
        continue;
      }
      if (reachesTrustedCa(longer)) {
        return true;
      }
    }
    return false;
  }

  private boolean hasSigned(X509Certificate issuer, X509Certificate child) {
    if (!issuer.getSubjectX500Principal().equals(child.getIssuerX500Principal())
        || ++signatureChecks > MAX_SIGNATURE_CHECKS
        || issuer.getPublicKey() instanceof RSAPublicKey rsa
            && rsa.getModulus().bitLength() > MAX_RSA_BITS) {
      return false;
    }
    try {
      child.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException signedByAnother) {
      return false;
    }
  }

  private void checkAlone(X509Certificate certificate) throws CertificateException {
    certificate.checkValidity();
    Set<String> critical = certificate.getCriticalExtensionOIDs();
    require(
        critical == null || critical.stream().allMatch(UNDERSTOOD_EXTENSIONS.asMatchPredicate()),
        "an unknown critical extension");
    List<String> usages = certificate.getExtendedKeyUsage();
    require(
        usages == null || usages.contains(usage.oid) || usages.contains(ANY_USAGE),
        "an extended key usage that does not allow this use");
    require(certificate.getSerialNumber().signum() >= 0, "a negative serial number");
    require(
        !(certificate.getPublicKey() instanceof RSAPublicKey rsa)
            || rsa.getModulus().bitLength() >= MIN_RSA_BITS,
        "an RSA key of less than 1024 bits");
  }

  private void checkIssuer(X509Certificate issuer, List<X509Certificate> below)
      throws CertificateException {
    String algorithm = below.getLast().getSigAlgName();
    require(
        SIGNATURE_ALGORITHMS.matcher(algorithm).matches(), "the signature algorithm " + algorithm);
    boolean isOldRoot =
        trusted.contains(issuer)
            && issuer.getVersion() < 3
            && issuer.getExtensionValue(BASIC_CONSTRAINTS) == null;
    require(isOldRoot || issuer.getBasicConstraints() >= 0, "an issuer that is not a CA");
    require(
        isOldRoot || issuer.getBasicConstraints() >= below.size() - 1,
        "more intermediate CAs than a CA allows");
    boolean[] keyUsage = issuer.getKeyUsage();
    require(
        keyUsage == null || keyUsage[KEY_CERT_SIGN], "an issuer that may not sign certificates");
    byte[] constraints = issuer.getExtensionValue(NAME_CONSTRAINTS);
    if (constraints != null) {
      X509CertSelector permitted = new X509CertSelector();
      try {
        permitted.setNameConstraints(Der.element(Der.content(ByteBuffer.wrap(constraints))));
      } catch (IOException e) {
        throw new CertificateException("the chain has malformed name constraints", e);
      }
      for (X509Certificate each : below) {
        require(
            permitted.match(each instanceof NamelessCertificate nameless ? nameless.named() : each),
            "a name that a CA's constraints do not permit");
      }
    }
  }

  /** Leaves the rare certificate policies to the JDK, which rejects certificates without names. */
  private static void checkPolicies(List<X509Certificate> path, X509Certificate root)
      throws CertificateException {
    if (path.stream().anyMatch(each -> each.getExtensionValue(POLICY_CONSTRAINTS) != null)) {
      try {
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
        parameters.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
            .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
      } catch (GeneralSecurityException e) {
        throw new CertificateException("the chain does not meet its policy constraints", e);
      }
    }
  }

  private static void require(boolean condition, String problem) throws CertificateException {
    if (!condition) {
      throw new CertificateException("the chain has " + problem);
    }
  }
}
