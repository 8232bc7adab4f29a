package kontiki.pki.ca;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.P256Keys;
import kontiki.pki.ca.internal.x509.PemBlocks;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS10CertificationRequestBuilder;

/**
 * A new private key and a CSR for it (PKCS #10, RFC 2986). Only the CSR should leave the host.
 * Immutable.
 */
public final class KeyRequest {
  private final KeyPair keys;
  private final String pem;

  private KeyRequest(KeyPair keys, String pem) {
    this.keys = keys;
    this.pem = pem;
  }

  /**
   * Generates a key and its CSR.
   *
   * @param commonName the user name
   * @param organization the group; empty for none
   * @param hosts the DNS names and IP addresses of a server; empty for a client
   */
  public static KeyRequest of(String commonName, String organization, List<String> hosts) {
    KeyPair keys = CertificateAuthority.newKeys();
    PKCS10CertificationRequestBuilder builder =
        new PKCS10CertificationRequestBuilder(
            CertificateAuthority.subject(
                commonName, organization.isEmpty() ? List.of() : List.of(organization)),
            SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()));
    try {
      if (!hosts.isEmpty()) {
        Extension names =
            new Extension(
                Extension.subjectAlternativeName,
                false,
                CertificateAuthority.subjectAltNames(hosts).getEncoded());
        builder.addAttribute(
            PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, new Extensions(names));
      }
      byte[] request =
          builder
              .build(P256Keys.signer((ECPrivateKey) keys.getPrivate(), new SecureRandom()))
              .getEncoded();
      return new KeyRequest(keys, PemBlocks.encode("CERTIFICATE REQUEST", request));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (OperatorCreationException e) {
      throw new PkiException("cannot sign the CSR: " + e.getMessage(), e);
    }
  }

  /** Returns the CSR as a PEM block of type CERTIFICATE REQUEST. */
  public String pem() {
    return pem;
  }

  /** Returns the private key as PEM. */
  public String key() {
    return CertificateAuthority.encode(keys);
  }

  /** Returns whether the certificate is for this key. */
  boolean matches(X509Certificate certificate) {
    return certificate.getPublicKey().equals(keys.getPublic());
  }
}
