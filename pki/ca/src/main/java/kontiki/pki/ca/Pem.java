package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import kontiki.base.tls.ForeignCertificates;
import kontiki.pki.ca.internal.x509.KeyCodec;
import kontiki.pki.ca.internal.x509.PemBlocks;
import kontiki.pki.ca.internal.x509.PublicKeys;

/**
 * Converts between PEM text (RFC 7468) and certificates and keys. Depends only on the JDK, so a
 * client that only reads its identity never loads Bouncy Castle. Stateless and thread-safe.
 */
public final class Pem {

  private Pem() {}

  /**
   * Parses all certificates in the text, in order, skipping other blocks.
   *
   * @param origin the source of the text, usually a path, for error messages
   * @throws PkiException if there is no certificate, or one is malformed
   */
  public static List<X509Certificate> certificates(String text, String origin) {
    List<X509Certificate> certificates = foreignChain(text, origin);
    if (certificates.stream().anyMatch(ForeignCertificates::isNameless)) {
      throw new PkiException(
          origin
              + ": contains a certificate with an empty issuer or subject: issue it with a common"
              + " name");
    }
    return certificates;
  }

  /** Like {@link #certificates(String, String)}, but an issuer or subject may be empty. */
  public static List<X509Certificate> foreignChain(String text, String origin) {
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      for (PemBlocks.Block block : PemBlocks.blocks(text, origin)) {
        if (block.label().equals("CERTIFICATE")) {
          certificates.add(ForeignCertificates.parse(block.der()));
        }
      }
    } catch (GeneralSecurityException e) {
      throw new PkiException(origin + ": contains a malformed certificate", e);
    }
    if (certificates.isEmpty()) {
      throw new PkiException(origin + ": contains no PEM certificate (BEGIN CERTIFICATE)");
    }
    return List.copyOf(certificates);
  }

  /**
   * Parses another program's certificates as Kubernetes does: their issuer and subject may be
   * empty, and malformed ones are skipped.
   *
   * @throws PkiException if no certificate is usable
   */
  public static List<X509Certificate> foreignCertificates(String text, String origin) {
    List<X509Certificate> certificates = new ArrayList<>();
    PkiException problem =
        new PkiException(origin + ": contains no PEM certificate (BEGIN CERTIFICATE)");
    for (String part : text.split("(?=-----BEGIN )", -1)) {
      try {
        for (PemBlocks.Block block : PemBlocks.blocks(part, origin)) {
          if (block.label().equals("CERTIFICATE")) {
            certificates.add(ForeignCertificates.parse(block.der()));
          }
        }
      } catch (GeneralSecurityException e) {
        problem = new PkiException(origin + ": contains a malformed certificate", e);
      } catch (PkiException e) {
        problem = e;
      }
    }
    if (certificates.isEmpty()) {
      throw problem;
    }
    return List.copyOf(certificates);
  }

  /**
   * Parses the first private key in the text: PKCS#8, or the older RSA (PKCS#1) and EC (SEC 1)
   * formats.
   *
   * @throws PkiException if there is no key, or it is encrypted or malformed
   */
  public static PrivateKey privateKey(String text, String origin) {
    PemBlocks.Block block =
        first(text, origin, label -> label.endsWith("PRIVATE KEY"), "private key");
    return switch (block.label()) {
      case "PRIVATE KEY" -> KeyCodec.pkcs8(block.der(), origin);
      case "RSA PRIVATE KEY" -> KeyCodec.pkcs1(block.der(), origin);
      case "EC PRIVATE KEY" -> KeyCodec.sec1(block.der(), origin);
      case "ENCRYPTED PRIVATE KEY", PemBlocks.LEGACY_ENCRYPTED_KEY ->
          throw new PkiException(origin + ": the key is encrypted: decrypt it with `openssl pkey`");
      case "OPENSSH PRIVATE KEY", "DSA PRIVATE KEY" ->
          throw new PkiException(origin + ": unsupported key type " + block.label());
      // Any other label is text from a key file, and the message can become an event.
      default -> throw new PkiException(origin + ": unsupported key type");
    };
  }

  /** Reads a file's certificates, like {@link #certificates(String, String)}. */
  public static List<X509Certificate> certificates(Path file) throws IOException {
    return certificates(TextFiles.readPem(file), file.toString());
  }

  /** Reads a file's private key, like {@link #privateKey(String, String)}. */
  public static PrivateKey privateKey(Path file) throws IOException {
    return privateKey(TextFiles.readPem(file), file.toString());
  }

  /**
   * Returns the public key of each public key, private key and certificate in the text.
   *
   * @param origin the source of the text, for error messages
   * @throws PkiException if there is none, or one is malformed
   */
  public static List<PublicKey> publicKeys(String text, String origin) {
    List<PublicKey> keys = new ArrayList<>();
    for (PemBlocks.Block block : PemBlocks.blocks(text, origin)) {
      String pem = PemBlocks.encode(block.label(), block.der());
      if (block.label().equals("PUBLIC KEY")) {
        keys.add(publicKey(pem, origin));
      } else if (block.label().equals("CERTIFICATE")) {
        keys.add(certificates(pem, origin).getFirst().getPublicKey());
      } else if (block.label().endsWith("PRIVATE KEY")) {
        keys.add(PublicKeys.derive(privateKey(pem, origin), origin));
      }
    }
    if (keys.isEmpty()) {
      throw new PkiException(origin + ": contains no PEM public key, private key or certificate");
    }
    return keys.stream().distinct().toList();
  }

  /** Parses the first public key (SubjectPublicKeyInfo) in the text. */
  public static PublicKey publicKey(String text, String origin) {
    PemBlocks.Block block = first(text, origin, label -> label.equals("PUBLIC KEY"), "public key");
    return KeyCodec.subjectPublicKeyInfo(block.der(), origin);
  }

  /** Returns whether the private key matches the certificate. */
  public static boolean matches(X509Certificate certificate, PrivateKey key) {
    return matches(certificate.getPublicKey(), key);
  }

  /**
   * Returns whether the two keys form a pair. Usually compares the public part embedded in the
   * private key, which keeps client startup fast; otherwise signs and verifies a probe.
   */
  public static boolean matches(PublicKey publicKey, PrivateKey key) {
    if (publicKey instanceof RSAKey rsaPublic && key instanceof RSAKey rsaPrivate) {
      return rsaPublic.getModulus().equals(rsaPrivate.getModulus());
    }
    if (!publicKey.getAlgorithm().equals(key.getAlgorithm())) {
      return false;
    }
    if (publicKey instanceof ECPublicKey ec && KeyCodec.embeds(key, ec)) {
      return true;
    }
    return signsAndVerifies(publicKey, key);
  }

  private static boolean signsAndVerifies(PublicKey publicKey, PrivateKey key) {
    String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : key.getAlgorithm();
    byte[] probe = {1, 2, 3, 4};
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(probe);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(probe);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  public static String encode(X509Certificate certificate) {
    try {
      return PemBlocks.encode("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new PkiException("cannot encode " + certificate.getSubjectX500Principal(), e);
    }
  }

  public static String encode(PrivateKey key) {
    return PemBlocks.encode("PRIVATE KEY", key.getEncoded());
  }

  public static String encode(PublicKey key) {
    return PemBlocks.encode("PUBLIC KEY", key.getEncoded());
  }

  private static PemBlocks.Block first(
      String text, String origin, Predicate<String> wanted, String description) {
    for (PemBlocks.Block block : PemBlocks.blocks(text, origin)) {
      if (wanted.test(block.label())) {
        return block;
      }
    }
    throw new PkiException(origin + ": contains no PEM " + description);
  }
}
