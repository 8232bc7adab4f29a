package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.internal.x509.SubjectIdentity;

/**
 * Keeps a copy of each certificate issued to a user or external program, never its key, in {@code
 * SET/issued}. The copies allow listing and revoking certificates without the original files.
 * Expired copies are deleted. Changes are made under the directory lock.
 */
public final class IssuedCertificateStore {
  private static final String EXTENSION = ".crt";

  private final PkiDirectory directory;

  public IssuedCertificateStore(PkiDirectory directory) {
    this.directory = directory;
  }

  private Path issuedDirectory(CertificateSet set) {
    return directory.root().resolve(set.directory()).resolve("issued");
  }

  /** Converts a name to a file name, replacing unsafe characters with underscores. */
  public static String fileName(String name) {
    return name.replaceAll("[^A-Za-z0-9._@:-]|^\\.", "_");
  }

  public void save(CertificateSet set, X509Certificate certificate, Instant now)
      throws IOException {
    PkiFiles.createDirectories(issuedDirectory(set));
    for (Path file : files(set)) {
      if (PkiFiles.certificate(file).getNotAfter().toInstant().isBefore(now)) {
        Files.delete(file);
      }
    }
    String name = fileName(SubjectIdentity.of(certificate).name());
    String serial = certificate.getSerialNumber().toString(16);
    PkiFiles.writePublic(
        issuedDirectory(set).resolve(name + "-" + serial + EXTENSION), Pem.encode(certificate));
  }

  /** Returns the unexpired certificates, sorted by name. */
  public List<X509Certificate> unexpired(CertificateSet set, Instant now) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    for (Path file : files(set)) {
      X509Certificate certificate = PkiFiles.certificate(file);
      if (certificate.getNotAfter().toInstant().isAfter(now)) {
        all.add(certificate);
      }
    }
    return all;
  }

  private List<Path> files(CertificateSet set) throws IOException {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(issuedDirectory(set))) {
      try (DirectoryStream<Path> found =
          Files.newDirectoryStream(issuedDirectory(set), "*" + EXTENSION)) {
        found.forEach(files::add);
      }
    }
    files.sort(null);
    return files;
  }
}
