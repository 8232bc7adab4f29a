package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiLayout;
import kontiki.pki.ca.internal.x509.SubjectIdentity;

/**
 * Keeps a copy of each certificate issued to a user or external program, never its key, in {@code
 * SET/issued}. The copies allow listing and revoking certificates without the original files.
 * {@code SET/signed} has the certificates that are only kept for revocation, because they are
 * replaced routinely: those from CSRs, and the administrator's earlier ones. Copies are deleted
 * after {@link #RETENTION}. Changes are made under the directory lock.
 */
public final class IssuedCertificateStore {
  /** How long a certificate is found after its expiry, which does not close its connections. */
  private static final Duration RETENTION = Duration.ofDays(1);

  private static final String EXTENSION = ".crt";

  private final PkiLayout directory;

  public IssuedCertificateStore(PkiLayout directory) {
    this.directory = directory;
  }

  private Path issuedDirectory(CertificateSet set) {
    return directory.root().resolve(set.directory()).resolve("issued");
  }

  private Path signedDirectory(CertificateSet set) {
    return issuedDirectory(set).resolveSibling("signed");
  }

  /** Returns whether the copy of a certificate with this expiry time is still needed. */
  public static boolean isRetained(Instant notAfter, Instant now) {
    return notAfter.isAfter(now.minus(RETENTION));
  }

  /** Converts a name to a file name, replacing unsafe characters with underscores. */
  public static String fileName(String name) {
    return name.replaceAll("[^A-Za-z0-9._@:-]|^\\.", "_");
  }

  public void save(CertificateSet set, X509Certificate certificate, Instant now)
      throws IOException {
    PkiFiles.createDirectories(issuedDirectory(set));
    for (Path file : files(issuedDirectory(set))) {
      if (!isRetained(PkiFiles.certificate(file).getNotAfter().toInstant(), now)) {
        Files.delete(file);
      }
    }
    String name = fileName(SubjectIdentity.of(certificate).name());
    String serial = certificate.getSerialNumber().toString(16);
    PkiFiles.writePublic(
        issuedDirectory(set).resolve(name + "-" + serial + EXTENSION), Pem.encode(certificate));
  }

  /** Keeps a certificate only for revocation. */
  public void saveSigned(CertificateSet set, X509Certificate certificate, Instant now)
      throws IOException {
    PkiFiles.createDirectories(signedDirectory(set));
    // There may be thousands, so the names start with the expiry time and no file is read.
    String oldest = timePrefix(now.minus(RETENTION));
    for (Path file : files(signedDirectory(set))) {
      if (file.getFileName().toString().compareTo(oldest) < 0) {
        Files.delete(file);
      }
    }
    String name =
        timePrefix(certificate.getNotAfter().toInstant())
            + certificate.getSerialNumber().toString(16);
    PkiFiles.writePublic(signedDirectory(set).resolve(name + EXTENSION), Pem.encode(certificate));
  }

  private static String timePrefix(Instant time) {
    return String.format(Locale.ROOT, "%012d-", time.getEpochSecond());
  }

  /** Returns the files of both directories. */
  public List<Path> allFiles(CertificateSet set) throws IOException {
    List<Path> all = files(issuedDirectory(set));
    all.addAll(files(signedDirectory(set)));
    return all;
  }

  /** Returns the unexpired certificates, sorted by name. */
  public List<X509Certificate> unexpired(CertificateSet set, Instant now) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    for (Path file : files(issuedDirectory(set))) {
      X509Certificate certificate = PkiFiles.certificate(file);
      if (certificate.getNotAfter().toInstant().isAfter(now)) {
        all.add(certificate);
      }
    }
    return all;
  }

  private static List<Path> files(Path parent) throws IOException {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(parent)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, "*" + EXTENSION)) {
        found.forEach(files::add);
      }
    }
    files.sort(null);
    return files;
  }
}
