package kontiki.pki.ca.internal.files;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import kontiki.base.tls.ForeignCertificates;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.internal.x509.KeyCodec;
import org.bouncycastle.asn1.pkcs.ContentInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.operator.InputDecryptorProvider;
import org.bouncycastle.pkcs.PKCS12PfxPdu;
import org.bouncycastle.pkcs.PKCS12SafeBag;
import org.bouncycastle.pkcs.PKCS12SafeBagFactory;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCS12MacCalculatorBuilderProvider;

/** Reads and writes PKCS #12 (RFC 7292), the key store format of browsers and Java. Stateless. */
public final class Pkcs12Codec {
  private static final String KEY_ALIAS = "kontiki";

  private Pkcs12Codec() {}

  /**
   * Adds all the file's certificates and keys to the two lists. The JDK's key store would hide the
   * certificates that belong to no key.
   *
   * @throws PkiException if the passphrase is wrong, or the file is malformed
   */
  public static void read(
      byte[] der,
      char[] passphrase,
      String origin,
      List<X509Certificate> certificates,
      List<PrivateKey> keys) {
    try {
      InputDecryptorProvider decryptor = EncryptedKey.decryptor(passphrase);
      for (PKCS12SafeBag bag : bags(new PKCS12PfxPdu(der), passphrase, decryptor)) {
        switch (bag.getBagValue()) {
          case X509CertificateHolder certificate ->
              certificates.add(ForeignCertificates.parse(certificate.getEncoded()));
          case PKCS8EncryptedPrivateKeyInfo key ->
              keys.add(KeyCodec.pkcs8(key.decryptPrivateKeyInfo(decryptor).getEncoded(), origin));
          case PrivateKeyInfo key -> keys.add(KeyCodec.pkcs8(key.getEncoded(), origin));
          default -> {
            // Other entries, such as symmetric keys, have no use in TLS.
          }
        }
      }
    } catch (IOException
        | GeneralSecurityException
        | PKCSException
        | IllegalArgumentException
        | IllegalStateException
        | ClassCastException e) {
      throw new PkiException(origin + ": cannot open the PKCS #12 file: check the passphrase", e);
    }
  }

  private static List<PKCS12SafeBag> bags(
      PKCS12PfxPdu file, char[] passphrase, InputDecryptorProvider decryptor) throws PKCSException {
    var macs = new JcePKCS12MacCalculatorBuilderProvider().setProvider(EncryptedKey.CIPHERS);
    if (file.hasMac() && !file.isMacValid(macs, passphrase)) {
      throw new PKCSException("the MAC is wrong");
    }
    List<PKCS12SafeBag> bags = new ArrayList<>();
    for (ContentInfo part : file.getContentInfos()) {
      PKCS12SafeBagFactory factory =
          part.getContentType().equals(PKCSObjectIdentifiers.encryptedData)
              ? new PKCS12SafeBagFactory(part, decryptor)
              : new PKCS12SafeBagFactory(part);
      Collections.addAll(bags, factory.getSafeBags());
    }
    return bags;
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
