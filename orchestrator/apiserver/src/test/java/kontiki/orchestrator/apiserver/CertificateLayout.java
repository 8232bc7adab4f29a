package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Set;
import kontiki.pki.ca.Pem;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.operator.DefaultSignatureAlgorithmIdentifierFinder;

/** A server's chain and key and a CA bundle, as PEM, with unusual but possible properties. */
record CertificateLayout(String chain, String key, String bundle) {
  static final String HOST = "web.shop.svc";

  /** A property of one certificate. */
  enum Trait {
    NO_SUBJECT,
    EXPIRED,
    NOT_YET_VALID,
    RSA,
    SHA1,
    WRONG_SIGNATURE,
    NEGATIVE_SERIAL,
    CLIENT_ONLY,
    ANY_USAGE,
    ONLY_KEY_ENCIPHERMENT,
    UNKNOWN_CRITICAL_EXTENSION,
    OPPOSITE_CA_FLAG,
    NO_BASIC_CONSTRAINTS,
    NO_INTERMEDIATES,
    PERMITS_HOST,
    PERMITS_OTHERS,
    EXCLUDES_HOST,
    NO_SAN,
    OTHER_SAN,
    WILDCARD_SAN,
    CRITICAL_SAN,
    NOT_IN_BUNDLE,
    ALSO_IN_BUNDLE,
    AFTER_MALFORMED_BLOCKS
  }

  private static final String MALFORMED_BLOCKS =
      pem(new byte[] {0x30, 3, 2, 1, 0}) + "-----BEGIN CERTIFICATE-----\nMII\n";

  private record Issued(X500Name name, KeyPair keys, String pem) {}

  /**
   * @param traits of each certificate, from the root to the server's. A single one is self-signed.
   */
  static CertificateLayout of(List<Set<Trait>> traits)
      throws GeneralSecurityException, IOException {
    // kubectl refuses a bundle without any certificate before it connects.
    StringBuilder bundle = new StringBuilder(issue("other", Set.of(), null, false).pem());
    List<String> chain = new ArrayList<>();
    Issued last = null;
    for (int i = 0; i < traits.size(); i++) {
      Set<Trait> own = traits.get(i);
      boolean isLeaf = i == traits.size() - 1;
      last = issue(isLeaf ? HOST : "ca " + i, own, last, isLeaf);
      if (i == 0 ? !own.contains(Trait.NOT_IN_BUNDLE) : own.contains(Trait.ALSO_IN_BUNDLE)) {
        bundle
            .append(own.contains(Trait.AFTER_MALFORMED_BLOCKS) ? MALFORMED_BLOCKS : "")
            .append(last.pem());
      }
      if (i > 0 || isLeaf) {
        chain.addFirst(last.pem());
      }
    }
    return new CertificateLayout(
        String.join("", chain), Pem.encode(last.keys().getPrivate()), bundle.toString());
  }

  private static Issued issue(String commonName, Set<Trait> traits, Issued issuer, boolean isLeaf)
      throws GeneralSecurityException, IOException {
    // BoringSSL does not serve an EC key that may not sign.
    boolean isRsa = traits.contains(Trait.RSA) || traits.contains(Trait.ONLY_KEY_ENCIPHERMENT);
    KeyPairGenerator generator = KeyPairGenerator.getInstance(isRsa ? "RSA" : "EC");
    generator.initialize(isRsa ? 2048 : 256);
    KeyPair keys = generator.generateKeyPair();
    X500Name name =
        traits.contains(Trait.NO_SUBJECT)
            ? new X500Name(new RDN[0])
            : new X500Name("CN=" + commonName);
    Issued signer = issuer == null ? new Issued(name, keys, "") : issuer;
    String algorithm =
        (traits.contains(Trait.SHA1) ? "SHA1" : "SHA256")
            + (signer.keys().getPublic().getAlgorithm().equals("RSA") ? "withRSA" : "withECDSA");
    AlgorithmIdentifier identifier =
        new DefaultSignatureAlgorithmIdentifierFinder().find(algorithm);
    int firstDay =
        traits.contains(Trait.EXPIRED) ? -3 : traits.contains(Trait.NOT_YET_VALID) ? 1 : -1;
    // Bouncy Castle's builders refuse empty names.
    DERSequence signed =
        sequence(
            new DERTaggedObject(0, new ASN1Integer(2)),
            new ASN1Integer(BigInteger.valueOf(traits.contains(Trait.NEGATIVE_SERIAL) ? -7 : 7)),
            identifier,
            signer.name(),
            sequence(day(firstDay), day(firstDay + 2)),
            name,
            SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()),
            new DERTaggedObject(3, extensions(traits, isLeaf).generate()));
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(signer.keys().getPrivate());
    signature.update(traits.contains(Trait.WRONG_SIGNATURE) ? new byte[1] : signed.getEncoded());
    return new Issued(
        name,
        keys,
        pem(sequence(signed, identifier, new DERBitString(signature.sign())).getEncoded()));
  }

  private static ExtensionsGenerator extensions(Set<Trait> traits, boolean isLeaf)
      throws IOException {
    ExtensionsGenerator all = new ExtensionsGenerator();
    boolean isCa = isLeaf == traits.contains(Trait.OPPOSITE_CA_FLAG);
    if (!traits.contains(Trait.NO_BASIC_CONSTRAINTS)) {
      all.addExtension(
          Extension.basicConstraints,
          true,
          isCa && traits.contains(Trait.NO_INTERMEDIATES)
              ? new BasicConstraints(0)
              : new BasicConstraints(isCa));
    }
    all.addExtension(
        Extension.keyUsage,
        true,
        new KeyUsage(
            traits.contains(Trait.ONLY_KEY_ENCIPHERMENT)
                ? KeyUsage.keyEncipherment
                : KeyUsage.digitalSignature | KeyUsage.keyCertSign));
    if (traits.contains(Trait.CLIENT_ONLY) || traits.contains(Trait.ANY_USAGE)) {
      all.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(
              traits.contains(Trait.ANY_USAGE)
                  ? KeyPurposeId.anyExtendedKeyUsage
                  : KeyPurposeId.id_kp_clientAuth));
    }
    if (traits.contains(Trait.UNKNOWN_CRITICAL_EXTENSION)) {
      all.addExtension(new ASN1ObjectIdentifier("1.3.6.1.4.1.32473.1"), true, DERNull.INSTANCE);
    }
    if (traits.contains(Trait.EXCLUDES_HOST)) {
      all.addExtension(
          Extension.nameConstraints, true, new NameConstraints(null, subtree("shop.svc")));
    } else if (traits.contains(Trait.PERMITS_HOST) || traits.contains(Trait.PERMITS_OTHERS)) {
      all.addExtension(
          Extension.nameConstraints,
          true,
          new NameConstraints(
              subtree(traits.contains(Trait.PERMITS_HOST) ? "svc" : "example"), null));
    }
    if (isLeaf && !traits.contains(Trait.NO_SAN)) {
      String name =
          traits.contains(Trait.OTHER_SAN)
              ? "other.svc"
              : traits.contains(Trait.WILDCARD_SAN) ? "*.shop.svc" : HOST;
      GeneralName address =
          new GeneralName(
              GeneralName.iPAddress, traits.contains(Trait.OTHER_SAN) ? "127.0.0.2" : "127.0.0.1");
      all.addExtension(
          Extension.subjectAlternativeName,
          traits.contains(Trait.CRITICAL_SAN),
          new GeneralNames(
              new GeneralName[] {new GeneralName(GeneralName.dNSName, name), address}));
    }
    return all;
  }

  private static GeneralSubtree[] subtree(String domain) {
    return new GeneralSubtree[] {new GeneralSubtree(new GeneralName(GeneralName.dNSName, domain))};
  }

  private static Time day(int fromNow) {
    return new Time(Date.from(Instant.now().plus(Duration.ofDays(fromNow))));
  }

  private static DERSequence sequence(ASN1Encodable... elements) {
    return new DERSequence(elements);
  }

  private static String pem(byte[] der) {
    return "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
        .formatted(Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der));
  }
}
