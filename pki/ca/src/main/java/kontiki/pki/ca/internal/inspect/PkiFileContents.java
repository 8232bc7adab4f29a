package kontiki.pki.ca.internal.inspect;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.ca.internal.files.EncryptedKey;
import kontiki.pki.ca.internal.files.Pkcs12Codec;
import kontiki.pki.ca.internal.x509.KeyCodec;
import kontiki.pki.ca.internal.x509.PemBlocks;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.Pfx;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;

/**
 * The certificates, CSRs, CRLs and keys in a PEM, DER, PKCS #7, PKCS #12, JKS or JCEKS file.
 * Immutable.
 *
 * @param certificates in file order
 */
public record PkiFileContents(
    List<X509Certificate> certificates,
    List<CertificateRequest> requests,
    List<X509CRL> crls,
    List<PrivateKey> keys,
    List<PublicKey> publicKeys,
    List<EncryptedKey> encryptedKeys) {
  private static final int MAX_FILE_BYTES = 16 << 20;

  /** The JDK's own key store types, by the first four bytes of a file. */
  private static final Map<Integer, String> KEY_STORES =
      Map.of(0xfeedfeed, "JKS", 0xcececece, "JCEKS");

  private static final class Builder {
    private final List<X509Certificate> certificates = new ArrayList<>();
    private final List<CertificateRequest> requests = new ArrayList<>();
    private final List<X509CRL> crls = new ArrayList<>();
    private final List<PrivateKey> keys = new ArrayList<>();
    private final List<PublicKey> publicKeys = new ArrayList<>();
    private final List<EncryptedKey> encryptedKeys = new ArrayList<>();

    PkiFileContents build() {
      return new PkiFileContents(
          certificates.stream().distinct().toList(),
          List.copyOf(requests),
          List.copyOf(crls),
          List.copyOf(keys),
          List.copyOf(publicKeys),
          List.copyOf(encryptedKeys));
    }
  }

  /** Reads a file or pipe that a user names, unless it is too large. */
  public static byte[] bytesOf(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new PkiException(file + ": is too large to be a certificate");
      }
      return bytes;
    }
  }

  /**
   * Parses a file's content.
   *
   * @param passphrase called only for a key store
   * @param origin the source of the bytes, for error messages
   * @throws PkiException if the file has no supported object, or a malformed one
   */
  public static PkiFileContents read(byte[] bytes, Supplier<char[]> passphrase, String origin) {
    Builder builder = new Builder();
    String text = TextFiles.decodeLeniently(bytes);
    String keyStore = bytes.length < 4 ? null : KEY_STORES.get(ByteBuffer.wrap(bytes).getInt());
    if (keyStore != null) {
      addKeyStore(builder, keyStore, bytes, passphrase.get(), origin);
    } else {
      List<PemBlocks.Block> blocks = PemBlocks.blocks(text, origin);
      blocks.forEach(block -> addBlock(builder, block, origin));
      if (blocks.isEmpty()) {
        addDer(builder, bytes, passphrase, origin);
      }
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
      case "TRUSTED CERTIFICATE" ->
          throw new PkiException(
              origin
                  + ": contains OpenSSL's trust settings, which are not supported: remove them with"
                  + " `openssl x509`");
      case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST" ->
          builder.requests.add(
              CertificateRequest.parse(PemBlocks.encode("CERTIFICATE REQUEST", block.der())));
      case "X509 CRL" -> builder.crls.addAll(Revocations.parse(block.der(), origin));
      case "ENCRYPTED PRIVATE KEY" -> builder.encryptedKeys.add(new EncryptedKey(pem, origin));
      case PemBlocks.LEGACY_ENCRYPTED_KEY ->
          builder.encryptedKeys.add(
              new EncryptedKey(new String(block.der(), StandardCharsets.US_ASCII), origin));
      case String label when label.endsWith("PRIVATE KEY") ->
          builder.keys.add(Pem.privateKey(pem, origin));
      case "PUBLIC KEY" -> builder.publicKeys.add(Pem.publicKey(pem, origin));
      default -> {
        // Skip other blocks, such as the EC parameters that openssl writes before a key.
      }
    }
  }

  /** DER has no type label, so this tries each parser in turn. */
  private static void addDer(
      Builder builder, byte[] der, Supplier<char[]> passphrase, String origin) {
    if (parses(Pfx::getInstance, der)) {
      char[] phrase = passphrase.get();
      if (!tryRead(
          () -> Pkcs12Codec.read(der, phrase, origin, builder.certificates, builder.keys))) {
        Pkcs12Codec.read(
            der, TextFiles.withBom(phrase), origin, builder.certificates, builder.keys);
      }
      return;
    }
    if (parses(EncryptedPrivateKeyInfo::getInstance, der)) {
      addBlock(builder, new PemBlocks.Block("ENCRYPTED PRIVATE KEY", der), origin);
      return;
    }
    if (parses(PrivateKeyInfo::getInstance, der)) {
      builder.keys.add(KeyCodec.pkcs8(der, origin));
      return;
    }
    List<Runnable> readers =
        List.of(
            () -> builder.certificates.addAll(certificates(der, origin)),
            () -> builder.crls.addAll(Revocations.parse(der, origin)),
            () ->
                builder.requests.add(
                    CertificateRequest.parse(PemBlocks.encode("CERTIFICATE REQUEST", der))),
            () -> builder.keys.add(KeyCodec.pkcs1(der, origin)),
            () -> builder.keys.add(KeyCodec.sec1(der, origin)));
    for (Runnable reader : readers) {
      if (tryRead(reader)) {
        return;
      }
    }
  }

  /** Returns whether the bytes have the outer structure of an ASN.1 type. */
  private static boolean parses(Function<Object, ASN1Object> type, byte[] der) {
    try {
      return type.apply(der) != null;
    } catch (IllegalArgumentException
        | IllegalStateException
        | ClassCastException
        | NoSuchElementException
        | IndexOutOfBoundsException otherFormat) {
      return false;
    }
  }

  private static void addKeyStore(
      Builder builder, String type, byte[] bytes, char[] passphrase, String origin) {
    String problem = "cannot open the " + type + " file: check the passphrase";
    try {
      KeyStore store = KeyStore.getInstance(type);
      store.load(new ByteArrayInputStream(bytes), passphrase);
      problem = "a key has another passphrase than the file: change it with `keytool -keypasswd`";
      for (String alias : Collections.list(store.aliases())) {
        if (store.getKey(alias, passphrase) instanceof PrivateKey key) {
          builder.keys.add(KeyCodec.pkcs8(key.getEncoded(), origin));
          Stream.of(store.getCertificateChain(alias))
              .forEach(one -> builder.certificates.add((X509Certificate) one));
        } else if (store.getCertificate(alias) instanceof X509Certificate certificate) {
          builder.certificates.add(certificate);
        }
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new PkiException(origin + ": " + problem, e);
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
