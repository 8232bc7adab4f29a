package kontiki.pki.ca.internal.inspect;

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
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.ca.internal.files.Pkcs12Codec;
import kontiki.pki.ca.internal.x509.KeyCodec;
import kontiki.pki.ca.internal.x509.ParsedCsr;
import kontiki.pki.ca.internal.x509.PemBlocks;

/**
 * The certificates, CSRs, CRLs and keys in a PEM, DER, PKCS #7 or PKCS #12 file. Immutable.
 *
 * @param certificates in file order
 */
public record PkiFileContents(
    List<X509Certificate> certificates,
    List<ParsedCsr> requests,
    List<X509CRL> crls,
    List<PrivateKey> keys,
    List<PublicKey> publicKeys,
    boolean hasEncryptedKey) {

  private static final class Builder {
    private final List<X509Certificate> certificates = new ArrayList<>();
    private final List<ParsedCsr> requests = new ArrayList<>();
    private final List<X509CRL> crls = new ArrayList<>();
    private final List<PrivateKey> keys = new ArrayList<>();
    private final List<PublicKey> publicKeys = new ArrayList<>();
    private boolean hasEncryptedKey;

    PkiFileContents build() {
      return new PkiFileContents(
          List.copyOf(certificates),
          List.copyOf(requests),
          List.copyOf(crls),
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
  public static PkiFileContents read(byte[] bytes, Supplier<char[]> passphrase, String origin) {
    Builder builder = new Builder();
    String text = TextFiles.decodeLeniently(bytes);
    if (text.contains("-----BEGIN ")) {
      for (PemBlocks.Block block : PemBlocks.blocks(text, origin)) {
        addBlock(builder, block, origin);
      }
    } else {
      addDer(builder, bytes, passphrase, origin);
    }
    PkiFileContents contents = builder.build();
    if (contents.equals(new Builder().build())) {
      throw new PkiException(origin + ": no certificate, CSR, CRL or key found");
    }
    return contents;
  }

  private static void addBlock(Builder builder, PemBlocks.Block block, String origin) {
    String pem = PemBlocks.encode(block.label(), block.der());
    switch (block.label()) {
      case "CERTIFICATE", "X509 CERTIFICATE", "PKCS7", "CMS" ->
          builder.certificates.addAll(certificates(block.der(), origin));
      case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST" ->
          builder.requests.add(
              ParsedCsr.parse(PemBlocks.encode("CERTIFICATE REQUEST", block.der())));
      case "X509 CRL" -> builder.crls.addAll(Revocations.parse(block.der(), origin));
      case "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY" ->
          builder.keys.add(Pem.privateKey(pem, origin));
      case "ENCRYPTED PRIVATE KEY" -> builder.hasEncryptedKey = true;
      case "PUBLIC KEY" -> builder.publicKeys.add(Pem.publicKey(pem, origin));
      default -> {
        // Skip other blocks, such as the EC parameters that openssl writes before a key.
      }
    }
  }

  /** DER has no type label, so this tries each parser in turn. */
  private static void addDer(
      Builder builder, byte[] der, Supplier<char[]> passphrase, String origin) {
    if (Pkcs12Codec.isPkcs12(der)) {
      char[] phrase = passphrase.get();
      if (!tryRead(
          () -> Pkcs12Codec.read(der, phrase, origin, builder.certificates, builder.keys))) {
        Pkcs12Codec.read(
            der, TextFiles.withBom(phrase), origin, builder.certificates, builder.keys);
      }
      return;
    }
    List<Runnable> readers =
        List.of(
            () -> builder.certificates.addAll(certificates(der, origin)),
            () -> builder.crls.addAll(Revocations.parse(der, origin)),
            () ->
                builder.requests.add(ParsedCsr.parse(PemBlocks.encode("CERTIFICATE REQUEST", der))),
            () -> builder.keys.add(KeyCodec.pkcs8(der, origin)));
    for (Runnable reader : readers) {
      if (tryRead(reader)) {
        return;
      }
    }
  }

  private static boolean tryRead(Runnable reader) {
    try {
      reader.run();
      return true;
    } catch (PkiException wrongFormat) {
      return false;
    }
  }

  private static List<X509Certificate> certificates(byte[] der, String origin) {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      List<X509Certificate> read = new ArrayList<>();
      for (Certificate certificate : factory.generateCertificates(new ByteArrayInputStream(der))) {
        read.add((X509Certificate) certificate);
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
