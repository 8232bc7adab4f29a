package kontiki.pki.ca;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.CrlStore;
import kontiki.pki.ca.internal.files.PkiDirectoryLock;
import kontiki.pki.ca.internal.files.PkiFiles;

/**
 * All files of one set's CA, as text by file name, for replication to other hosts: the CA bundle,
 * the key, the CRL, the {@link CaChain} and, during a rotation, the new CA. Immutable.
 */
public record AuthorityFiles(CertificateSet set, Map<String, String> texts) {
  private static final String BUNDLE = "ca.crt";
  private static final String KEY = "ca.key";
  private static final String CRL = "ca.crl";
  private static final String CHAIN = "ca.chain";
  private static final String NEXT = "next-ca.crt";
  private static final String NEXT_KEY = "next-ca.key";

  /** The files that a host without signing rights may have. */
  private static final Set<String> PUBLIC = Set.of(BUNDLE, CRL, CHAIN);

  private static final int DIGEST_BYTES = 8;

  public AuthorityFiles {
    texts = Map.copyOf(texts);
  }

  /** Reads the files under the directory lock, so the result never reflects a partial change. */
  public static AuthorityFiles read(PkiDirectory directory, CertificateSet set) {
    return PkiDirectoryLock.withLock(
        directory,
        () -> {
          Map<String, String> texts = new TreeMap<>();
          for (Map.Entry<String, Path> file : files(directory, set).entrySet()) {
            if (Files.exists(file.getValue())) {
              texts.put(file.getKey(), TextFiles.readPem(file.getValue()));
            }
          }
          return new AuthorityFiles(set, texts);
        });
  }

  private static Map<String, Path> files(PkiDirectory directory, CertificateSet set) {
    Path setDirectory = directory.root().resolve(set.directory());
    return Map.of(
        BUNDLE, directory.caCertificate(set),
        KEY, directory.caKey(set),
        CRL, Revocations.crlFile(directory.caCertificate(set)),
        CHAIN, CaChain.file(directory.caCertificate(set)),
        NEXT, setDirectory.resolve("next").resolve(BUNDLE),
        NEXT_KEY, setDirectory.resolve("next").resolve(KEY));
  }

  /** Returns a copy with only the CA bundle, its chain and the CRL, and no keys. */
  public AuthorityFiles shown() {
    return new AuthorityFiles(
        set,
        texts.entrySet().stream()
            .filter(one -> PUBLIC.contains(one.getKey()))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  /** Returns whether the files include a CA bundle. */
  public boolean isPresent() {
    return texts.containsKey(BUNDLE);
  }

  /**
   * Returns whether this signing CA became valid after the other's. This keeps a restore of older
   * data from bringing back a CA that was rotated out.
   */
  public boolean isNewerThan(AuthorityFiles other) {
    return signer().getNotBefore().after(other.signer().getNotBefore());
  }

  private X509Certificate signer() {
    return Pem.certificates(texts.getOrDefault(BUNDLE, ""), set.directory() + "/" + BUNDLE)
        .getFirst();
  }

  /** Returns whether a new CA is about to sign, which locks out hosts that do not trust it. */
  public boolean awaitsSuccessor() {
    String next = texts.get(NEXT);
    return next != null && !texts.getOrDefault(BUNDLE, "").startsWith(next);
  }

  /** Returns a short digest that changes whenever any file changes. */
  public String digest() {
    MessageDigest digest = KeyPin.sha256();
    new TreeMap<>(texts)
        .forEach((name, text) -> {
          digest.update((name + " " + text.length() + "\n").getBytes(StandardCharsets.UTF_8));
          digest.update(text.getBytes(StandardCharsets.ISO_8859_1));
        });
    return HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES);
  }

  /** Returns the digest of the files last in sync on all hosts; empty if they never were. */
  public static String agreed(PkiDirectory directory, CertificateSet set) {
    Path file = syncedDigestFile(directory, set);
    return PkiDirectoryLock.withLock(
        directory, () -> Files.exists(file) ? TextFiles.readPem(file) : "");
  }

  /** Records that these files are now in sync with the other hosts. */
  public void agree(PkiDirectory directory) {
    if (!agreed(directory, set).equals(digest())) {
      PkiDirectoryLock.withLock(
          directory,
          () -> {
            PkiFiles.writePublic(syncedDigestFile(directory, set), digest());
            return set;
          });
    }
  }

  private static Path syncedDigestFile(PkiDirectory directory, CertificateSet set) {
    return directory.caCertificate(set).resolveSibling(".agreed");
  }

  /**
   * Installs files received from another host. Certificates revoked locally in the meantime stay
   * revoked, in which case this directory again has changes to publish.
   *
   * @throws PkiException as {@link #writeTo}
   */
  public void adopt(PkiDirectory directory, Instant now) {
    PkiDirectoryLock.withLock(
        directory,
        () -> {
          CrlStore crlStore = new CrlStore(directory);
          List<X509CRL> ahead = crlsWithMoreEntries(crlStore.crls(set));
          if (ahead.isEmpty() || !texts.containsKey(KEY)) {
            writeTo(directory);
            agree(directory);
            return set;
          }
          // Both CRLs are written first, so that neither a reader nor a crash finds an entry
          // missing.
          Map<String, String> both = new TreeMap<>(texts);
          both.put(CRL, CrlStore.encode(ahead) + texts.getOrDefault(CRL, ""));
          new AuthorityFiles(set, both).writeTo(directory);
          crlStore.revoke(set, CrlStore.serials(ahead), now);
          agree(directory);
          return set;
        });
  }

  /** Returns the CRLs of CAs in this bundle that revoke a certificate which these files do not. */
  private List<X509CRL> crlsWithMoreEntries(List<X509CRL> others) {
    String origin = set.directory() + "/";
    List<X509Certificate> trusted =
        Pem.certificates(texts.getOrDefault(BUNDLE, ""), origin + BUNDLE);
    String own = texts.get(CRL);
    Set<BigInteger> revoked =
        own == null
            ? Set.of()
            : CrlStore.serials(
                Revocations.parse(own.getBytes(StandardCharsets.ISO_8859_1), origin + CRL));
    return others.stream()
        .filter(crl -> trusted.stream().anyMatch(ca -> Revocations.isSignedBy(crl, ca)))
        .filter(crl -> !revoked.containsAll(CrlStore.serials(List.of(crl))))
        .toList();
  }

  /**
   * Writes the files to a directory, in an order that keeps them consistent: a concurrent reader,
   * or a restart after a crash, always finds a usable CA. Idempotent.
   *
   * @throws PkiException if the bundle holds no valid certificates; nothing is changed
   */
  public void writeTo(PkiDirectory directory) {
    List<X509Certificate> bundle =
        Pem.certificates(
            Objects.requireNonNullElse(texts.get(BUNDLE), ""), set.directory() + "/" + BUNDLE);
    Map<String, Path> files = files(directory, set);
    Path caFile = directory.caCertificate(set);
    PkiDirectoryLock.withLock(
        directory,
        () -> {
          PkiFiles.createDirectories(caFile.resolveSibling("."));
          Set<X509Certificate> merged = new LinkedHashSet<>(bundle);
          if (Files.exists(caFile)) {
            merged.addAll(new CaStore(directory).bundle(set));
          }
          PkiFiles.writePublic(
              caFile, merged.stream().map(Pem::encode).collect(Collectors.joining()));
          write(files, KEY);
          write(files, CRL);
          write(files, CHAIN);
          PkiFiles.writePublic(caFile, Objects.requireNonNull(texts.get(BUNDLE)));
          write(files, NEXT_KEY);
          write(files, NEXT);
          return set;
        });
  }

  private void write(Map<String, Path> files, String name) throws IOException {
    Path file = Objects.requireNonNull(files.get(name));
    String text = texts.get(name);
    if (text == null) {
      Files.deleteIfExists(file);
    } else if (!Files.exists(file) || !TextFiles.readPem(file).equals(text)) {
      PkiFiles.createDirectories(file.resolveSibling("."));
      if (PUBLIC.contains(name) || name.equals(NEXT)) {
        PkiFiles.writePublic(file, text);
      } else {
        PkiFiles.writePrivate(file, text);
      }
    }
  }

  @Override
  public String toString() {
    return "AuthorityFiles[" + set.directory() + " " + digest() + "]";
  }
}
