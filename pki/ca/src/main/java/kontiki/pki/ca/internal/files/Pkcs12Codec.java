package kontiki.pki.ca.internal.files;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.PkiException;
import org.bouncycastle.asn1.pkcs.Pfx;

/** Reads and writes PKCS #12 (RFC 7292), the key store format of browsers and Java. Stateless. */
public final class Pkcs12Codec {
  private static final String KEY_ALIAS = "kontiki";

  private Pkcs12Codec() {}

  /** Returns whether the bytes have the outer structure of a PKCS #12 file. */
  public static boolean isPkcs12(byte[] der) {
    try {
      return Pfx.getInstance(der) != null;
    } catch (IllegalArgumentException | IllegalStateException | ClassCastException otherFormat) {
      return false;
    }
  }

  /**
   * Adds the file's certificates and keys to the two lists.
   *
   * @throws PkiException if the passphrase is wrong
   */
  public static void read(
      byte[] der,
      char[] passphrase,
      String origin,
      List<X509Certificate> certificates,
      List<PrivateKey> keys) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(new ByteArrayInputStream(der), passphrase);
      for (String alias : Collections.list(store.aliases())) {
        Key key = store.getKey(alias, passphrase);
        if (key instanceof PrivateKey privateKey) {
          keys.add(privateKey);
        }
        Certificate[] chain = store.getCertificateChain(alias);
        Certificate[] one = {store.getCertificate(alias)};
        for (Certificate each : chain == null ? one : chain) {
          if (each instanceof X509Certificate certificate && !certificates.contains(certificate)) {
            certificates.add(certificate);
          }
        }
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new PkiException(origin + ": cannot open the PKCS #12 file: check the passphrase", e);
    }
  }

  /** Encodes the key with its chain up to the CA, and the CAs as trusted certificate entries. */
  public static byte[] write(
      CertificateKeyPair certAndKey, List<X509Certificate> cas, char[] passphrase) {
    List<X509Certificate> chain = new ArrayList<>(certAndKey.chain());
    cas.stream()
        .filter(one -> Certificates.isSignedBy(chain.getLast(), one) && !chain.contains(one))
        .findFirst()
        .ifPresent(chain::add);
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(KEY_ALIAS, certAndKey.key(), passphrase, chain.toArray(Certificate[]::new));
      for (int i = 0; i < cas.size(); i++) {
        store.setCertificateEntry(KEY_ALIAS + "-ca" + (i == 0 ? "" : "-" + i), cas.get(i));
      }
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      store.store(bytes, passphrase);
      return bytes.toByteArray();
    } catch (IOException | GeneralSecurityException e) {
      throw new PkiException("cannot write a PKCS #12 file: " + e.getMessage(), e);
    }
  }
}
