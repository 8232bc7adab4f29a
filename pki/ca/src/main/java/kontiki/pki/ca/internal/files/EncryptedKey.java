package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.io.StringReader;
import java.security.PrivateKey;
import java.security.Provider;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.internal.x509.KeyCodec;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcePEMDecryptorProviderBuilder;
import org.bouncycastle.operator.InputDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/**
 * A private key that a passphrase protects. Immutable.
 *
 * @param pem one PEM block: PKCS #8, or OpenSSL's older format with a {@code Proc-Type} header
 */
public record EncryptedKey(String pem, String origin) {
  /** Has the ciphers of OpenSSL that the JDK lacks. It is not installed for the whole process. */
  static final Provider CIPHERS = new BouncyCastleProvider();

  static InputDecryptorProvider decryptor(char[] passphrase) {
    return new JcePKCSPBEInputDecryptorProviderBuilder().setProvider(CIPHERS).build(passphrase);
  }

  /**
   * Decrypts the key.
   *
   * @throws PkiException if the passphrase is wrong, or the key is malformed or unsupported
   */
  public PrivateKey decrypt(char[] passphrase) {
    byte[] pkcs8;
    try (PEMParser parser = new PEMParser(new StringReader(pem))) {
      PrivateKeyInfo key =
          switch (parser.readObject()) {
            case PKCS8EncryptedPrivateKeyInfo info ->
                info.decryptPrivateKeyInfo(decryptor(passphrase));
            case PEMEncryptedKeyPair pair ->
                pair.decryptKeyPair(
                        new JcePEMDecryptorProviderBuilder().setProvider(CIPHERS).build(passphrase))
                    .getPrivateKeyInfo();
            case null, default -> throw new IOException("not an encrypted key");
          };
      pkcs8 = key.getEncoded();
    } catch (IOException | PKCSException | IllegalArgumentException | IllegalStateException e) {
      throw new PkiException(
          origin + ": cannot decrypt the key: the passphrase is wrong, or the file is damaged", e);
    }
    return KeyCodec.pkcs8(pkcs8, origin);
  }
}
