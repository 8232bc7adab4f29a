package kontiki.pki.ca;

import java.io.ByteArrayInputStream;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The certificates, CSRs, CRLs and keys in a PEM, DER, PKCS #7 or PKCS #12 file. Immutable.
 *
 * @param certificates in file order
 */
record Contents(
    List<X509Certificate> certificates,
    List<CertificateRequest> requests,
    List<X509CRL> revocations,
    List<PrivateKey> keys,
    List<PublicKey> publicKeys,
    boolean hasEncryptedKey) {

  private static final class Found {
    private final List<X509Certificate> certificates = new ArrayList<>();
    private final List<CertificateRequest> requests = new ArrayList<>();
    private final List<X509CRL> revocations = new ArrayList<>();
    private final List<PrivateKey> keys = new ArrayList<>();
    private final List<PublicKey> publicKeys = new ArrayList<>();
    private boolean hasEncryptedKey;

    Contents contents() {
      return new Contents(
          List.copyOf(certificates),
          List.copyOf(requests),
          List.copyOf(revocations),
          List.copyOf(keys),
          List.copyOf(publicKeys),
          hasEncryptedKey);
    }
  }

  /**
   * Parses a file's content.
   *
   * @param passphrase called only for PKCS #12
   * @param origin the source of the bytes, for error messages
   * @throws PkiException if the file has no supported object, or a malformed one
   */
  static Contents read(byte[] bytes, Supplier<char[]> passphrase, String origin) {
    Found found = new Found();
    String text = TextFiles.decodeLeniently(bytes);
    if (text.contains("-----BEGIN ")) {
      for (Pem.Block block : Pem.blocks(text, origin)) {
        addBlock(found, block, origin);
      }
    } else {
      addDer(found, bytes, passphrase, origin);
    }
    Contents contents = found.contents();
    if (contents.equals(new Found().contents())) {
      throw new PkiException(origin + ": no certificate, CSR, CRL or key found");
    }
    return contents;
  }

  private static void addBlock(Found found, Pem.Block block, String origin) {
    String pem = Pem.encode(block.label(), block.der());
    switch (block.label()) {
      case "CERTIFICATE", "X509 CERTIFICATE", "PKCS7", "CMS" ->
          found.certificates.addAll(certificates(block.der(), origin));
      case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST" ->
          found.requests.add(
              CertificateRequest.parse(Pem.encode("CERTIFICATE REQUEST", block.der())));
      case "X509 CRL" -> found.revocations.addAll(Revocations.parse(block.der(), origin));
      case "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY" ->
          found.keys.add(Pem.privateKey(pem, origin));
      case "ENCRYPTED PRIVATE KEY" -> found.hasEncryptedKey = true;
      case "PUBLIC KEY" -> found.publicKeys.add(Pem.publicKey(pem, origin));
      default -> {
        // Skip other blocks, such as the EC parameters that openssl writes before a key.
      }
    }
  }

  /** DER has no type label, so this tries each parser in turn. */
  private static void addDer(Found found, byte[] der, Supplier<char[]> passphrase, String origin) {
    if (Pkcs12.isOne(der)) {
      char[] phrase = passphrase.get();
      if (!reads(() -> Pkcs12.read(der, phrase, origin, found.certificates, found.keys))) {
        Pkcs12.read(der, TextFiles.withBom(phrase), origin, found.certificates, found.keys);
      }
      return;
    }
    List<Runnable> readers =
        List.of(
            () -> found.certificates.addAll(certificates(der, origin)),
            () -> found.revocations.addAll(Revocations.parse(der, origin)),
            () ->
                found.requests.add(
                    CertificateRequest.parse(Pem.encode("CERTIFICATE REQUEST", der))),
            () -> found.keys.add(Pem.pkcs8(der, origin)));
    for (Runnable reader : readers) {
      if (reads(reader)) {
        return;
      }
    }
  }

  private static boolean reads(Runnable reader) {
    try {
      reader.run();
      return true;
    } catch (PkiException another) {
      return false;
    }
  }

  private static List<X509Certificate> certificates(byte[] der, String origin) {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      List<X509Certificate> read = new ArrayList<>();
      for (Certificate one : factory.generateCertificates(new ByteArrayInputStream(der))) {
        read.add((X509Certificate) one);
      }
      if (read.isEmpty()) {
        throw new PkiException(origin + ": no certificate found");
      }
      return read;
    } catch (CertificateException e) {
      throw new PkiException(origin + ": contains a malformed certificate", e);
    }
  }
}
