package kontiki.pki.ca.internal.x509;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import kontiki.base.tls.RsaKeys;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Issues X.509 certificates according to RFC 5280: P-256 or RSA keys, SHA-256, random 128-bit
 * serial numbers, and subject and authority key identifiers. The CA can sign only leaf
 * certificates. Immutable and thread-safe.
 */
public final class CertificateAuthority {
  public static final Duration CA_VALIDITY = Duration.ofDays(3650);
  public static final Duration LEAF_VALIDITY = Duration.ofDays(365);

  /**
   * How far certificates are backdated for hosts whose clocks are behind. Backdating is capped at a
   * quarter of the validity period.
   */
  public static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

  private static final int CRL_SIGN = 6;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final X509Certificate certificate;
  private final PrivateKey key;

  public CertificateAuthority(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /** Creates a self-signed CA for {@code keys}. */
  public static CertificateAuthority selfSigned(String commonName, KeyPair keys, Instant now) {
    X500Name name = subject(commonName, List.of());
    try {
      JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
      X509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              name,
              newSerial(),
              notBefore(now, CA_VALIDITY),
              X509Times.of(now.plus(CA_VALIDITY)),
              name,
              keys.getPublic());
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          identifiers.createSubjectKeyIdentifier(keys.getPublic()));
      return new CertificateAuthority(sign(builder, keys.getPrivate()), keys.getPrivate());
    } catch (CertIOException | GeneralSecurityException e) {
      throw new PkiException("cannot create the CA " + commonName, e);
    }
  }

  public X509Certificate certificate() {
    return certificate;
  }

  public X509Certificate issue(
      LeafCertificateSpec leaf, PublicKey subjectKey, Duration validity, Instant now) {
    try {
      X500Name name = subject(leaf.commonName(), leaf.groups());
      X509v3CertificateBuilder builder = leafBuilder(name, subjectKey, validity, now);
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(Extension.extendedKeyUsage, false, extendedKeyUsage(leaf.use()));
      if (!leaf.sans().isEmpty()) {
        builder.addExtension(Extension.subjectAlternativeName, false, subjectAltNames(leaf.sans()));
      }
      return sign(builder, key);
    } catch (CertIOException | GeneralSecurityException e) {
      throw new PkiException("cannot issue " + leaf.set().directory() + "/" + leaf.name(), e);
    }
  }

  /** Signs a CSR with its requested subject and SANs, but with the given usages. */
  public X509Certificate issue(
      ParsedCsr request, KeyUsages usages, Duration validity, Instant now) {
    try {
      X509v3CertificateBuilder builder =
          leafBuilder(request.subject(), request.key(), validity, now);
      if (usages.bits() != 0) {
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(usages.bits()));
      }
      if (!usages.purposes().isEmpty()) {
        builder.addExtension(Extension.extendedKeyUsage, false, usages.extended());
      }
      Extension names = request.names();
      if (names != null) {
        builder.addExtension(names);
      }
      return sign(builder, key);
    } catch (CertIOException | GeneralSecurityException e) {
      throw new PkiException("cannot sign the CSR of " + request.commonName(), e);
    }
  }

  /** Issues a client and server certificate that is valid for exactly this period. */
  public X509Certificate issue(
      String commonName, GeneralNames sans, PublicKey subjectKey, Instant from, Instant until) {
    try {
      X500Name name = subject(commonName, List.of());
      X509v3CertificateBuilder builder =
          leafBuilder(name, subjectKey, X509Times.of(from), X509Times.of(until));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(
          Extension.extendedKeyUsage, false, extendedKeyUsage(LeafCertificateSpec.Use.PEER));
      builder.addExtension(Extension.subjectAlternativeName, false, sans);
      return sign(builder, key);
    } catch (CertIOException | GeneralSecurityException e) {
      throw new PkiException("cannot issue a certificate for " + commonName, e);
    }
  }

  private X509v3CertificateBuilder leafBuilder(
      X500Name name, PublicKey subjectKey, Duration validity, Instant now)
      throws CertIOException, GeneralSecurityException {
    return leafBuilder(name, subjectKey, notBefore(now, validity), notAfter(now, validity));
  }

  private X509v3CertificateBuilder leafBuilder(
      X500Name name, PublicKey subjectKey, Time notBefore, Time notAfter)
      throws CertIOException, GeneralSecurityException {
    JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(name(), newSerial(), notBefore, notAfter, name, subjectKey);
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    builder.addExtension(
        Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(subjectKey));
    builder.addExtension(Extension.authorityKeyIdentifier, false, keyIdentifier());
    return builder;
  }

  public static KeyPair newKeys() {
    try {
      return P256Keys.newKeys(RANDOM);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("P-256 is not available in this JDK", e);
    }
  }

  /** Encodes the private key as PEM. */
  public static String encode(KeyPair keys) {
    return keys.getPrivate() instanceof ECPrivateKey key
        ? KeyCodec.encodeEcPair((ECPublicKey) keys.getPublic(), key)
        : Pem.encode(keys.getPrivate());
  }

  public static KeyPair newRsaKeys() {
    return RsaKeys.newKeys();
  }

  /** Caps the expiry at the CA's, because a chain is valid only while all its certificates are. */
  private Time notAfter(Instant now, Duration validity) {
    Instant end = now.plus(validity);
    Instant caExpiry = certificate.getNotAfter().toInstant();
    return X509Times.of(end.isBefore(caExpiry) ? end : caExpiry);
  }

  private static Time notBefore(Instant now, Duration validity) {
    return X509Times.of(now.minus(skew(validity)));
  }

  private static Duration skew(Duration validity) {
    Duration quarter = Duration.ofSeconds(validity.toSeconds() / 4);
    return quarter.compareTo(CLOCK_SKEW) < 0 ? quarter : CLOCK_SKEW;
  }

  /**
   * Returns the validity period that a certificate was issued with, so that its replacement gets
   * the same. Falls back to {@link #LEAF_VALIDITY} if the certificate was capped at its CA's expiry
   * or was never valid.
   *
   * @param signers the CAs that may have signed the certificate
   */
  public static Duration originalValidity(
      X509Certificate leaf, Collection<X509Certificate> signers) {
    if (signers.stream().anyMatch(signer -> signer.getNotAfter().equals(leaf.getNotAfter()))) {
      return LEAF_VALIDITY;
    }
    long seconds =
        Duration.between(leaf.getNotBefore().toInstant(), leaf.getNotAfter().toInstant())
            .toSeconds();
    if (seconds <= 0) {
      return LEAF_VALIDITY;
    }
    long skew = CLOCK_SKEW.toSeconds();
    // Undo the backdating: a quarter of the validity, rounded down, or the full clock skew.
    return Duration.ofSeconds(seconds > 5 * skew ? seconds - skew : Math.ceilDiv(4 * seconds, 5));
  }

  /** Returns a positive 128-bit number. RFC 5280 allows 20 octets; 64 random bits are required. */
  private static BigInteger newSerial() {
    return new BigInteger(127, RANDOM).setBit(127);
  }

  /**
   * Encodes the values itself. Given a String, Bouncy Castle decodes one that starts with # or a
   * backslash, and rejects a common name of more than 64 characters, which nodes can have.
   */
  public static X500Name subject(String commonName, List<String> groups) {
    X500NameBuilder builder = new X500NameBuilder(BCStyle.INSTANCE);
    groups.forEach(group -> builder.addRDN(BCStyle.O, new DERUTF8String(group)));
    return builder.addRDN(BCStyle.CN, new DERUTF8String(commonName)).build();
  }

  private static ExtendedKeyUsage extendedKeyUsage(LeafCertificateSpec.Use use) {
    List<KeyPurposeId> purposes = new ArrayList<>();
    if (use.server) {
      purposes.add(KeyPurposeId.id_kp_serverAuth);
    }
    if (use.client) {
      purposes.add(KeyPurposeId.id_kp_clientAuth);
    }
    return new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new));
  }

  public static GeneralNames subjectAltNames(List<String> sans) {
    return new GeneralNames(
        sans.stream().map(CertificateAuthority::name).toArray(GeneralName[]::new));
  }

  static GeneralName name(String san) {
    return SubjectAltNames.isAddress(san)
        ? new GeneralName(GeneralName.iPAddress, InetAddress.ofLiteral(san).getHostAddress())
        : new GeneralName(GeneralName.dNSName, san);
  }

  /**
   * Returns this CA's CRL (RFC 5280) with the given serial numbers added. The CRL is valid until
   * the CA expires, so an old CRL stays in effect.
   *
   * @param currentCrl the current CRL, signed by this CA; null if there is none
   */
  public X509CRL revoke(@Nullable X509CRL currentCrl, Collection<BigInteger> serials, Instant now) {
    boolean[] usage = certificate.getKeyUsage();
    if (usage != null && !usage[CRL_SIGN]) {
      throw new PkiException(
          certificate.getSubjectX500Principal().getName()
              + ": this CA cannot sign CRLs: it needs the key usage cRLSign");
    }
    Date today = Date.from(now);
    try {
      X509v2CRLBuilder builder = new X509v2CRLBuilder(name(), today);
      builder.setNextUpdate(certificate.getNotAfter());
      BigInteger number = BigInteger.ONE;
      if (currentCrl != null) {
        X509CRLHolder before = new X509CRLHolder(currentCrl.getEncoded());
        builder.addCRL(before);
        Extension last = before.getExtension(Extension.cRLNumber);
        if (last != null) {
          number = CRLNumber.getInstance(last.getParsedValue()).getCRLNumber().add(BigInteger.ONE);
        }
      }
      serials.forEach(serial -> builder.addCRLEntry(serial, today, CRLReason.unspecified));
      builder.addExtension(Extension.cRLNumber, false, new CRLNumber(number));
      builder.addExtension(Extension.authorityKeyIdentifier, false, keyIdentifier());
      return new JcaX509CRLConverter().getCRL(builder.build(signer(key)));
    } catch (IOException | GeneralSecurityException e) {
      throw new PkiException("cannot sign the CRL: " + e.getMessage(), e);
    }
  }

  /** OpenSSL finds an issuer only by its own identifier, which need not be the key's SHA-1 hash. */
  private AuthorityKeyIdentifier keyIdentifier() throws GeneralSecurityException {
    SubjectKeyIdentifier own =
        SubjectKeyIdentifier.fromExtensions(
            new JcaX509CertificateHolder(certificate).getExtensions());
    return own == null
        ? new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate.getPublicKey())
        : new AuthorityKeyIdentifier(own.getKeyIdentifier());
  }

  private X500Name name() {
    return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException {
    return new JcaX509CertificateConverter().getCertificate(builder.build(signer(key)));
  }

  public static ContentSigner signer(PrivateKey key) throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EdDSA" -> "Ed25519";
          default -> "SHA256withECDSA";
        };
    try {
      return key instanceof ECPrivateKey ec && P256Keys.isCurveOf(ec)
          ? P256Keys.signer(ec, RANDOM)
          : new JcaContentSignerBuilder(algorithm).build(key);
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }
}
