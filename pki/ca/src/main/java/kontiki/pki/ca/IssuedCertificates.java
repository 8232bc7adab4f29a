package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a copy of each certificate issued to a user or external program, never its key, in {@code
 * SET/issued}. The copies allow listing and revoking certificates without the original files.
 * Expired copies are deleted. Changes are made under the directory lock.
 */
final class IssuedCertificates {
  private static final String ENDING = ".crt";

  private final PkiDirectory directory;

  IssuedCertificates(PkiDirectory directory) {
    this.directory = directory;
  }

  private Path folder(CertificateSet set) {
    return directory.root().resolve(set.directory()).resolve("issued");
  }

  /** Converts a name to a file name, replacing unsafe characters with underscores. */
  static String fileName(String name) {
    return name.replaceAll("[^A-Za-z0-9._@:-]|^\\.", "_");
  }

  void keep(CertificateSet set, X509Certificate certificate, Instant now) throws IOException {
    PkiFiles.makeDirectory(folder(set));
    for (Path file : files(set)) {
      if (read(file).getNotAfter().toInstant().isBefore(now)) {
        Files.delete(file);
      }
    }
    String name = fileName(Holder.of(certificate).name());
    String serial = certificate.getSerialNumber().toString(16);
    PkiFiles.writePublic(
        folder(set).resolve(name + "-" + serial + ENDING), Pem.encode(certificate));
  }

  /** Returns the unexpired certificates, sorted by name. */
  List<X509Certificate> all(CertificateSet set, Instant now) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    for (Path file : files(set)) {
      X509Certificate one = read(file);
      if (one.getNotAfter().toInstant().isAfter(now)) {
        all.add(one);
      }
    }
    return all;
  }

  private List<Path> files(CertificateSet set) throws IOException {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(folder(set))) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(folder(set), "*" + ENDING)) {
        found.forEach(files::add);
      }
    }
    files.sort(null);
    return files;
  }

  private static X509Certificate read(Path file) throws IOException {
    return Pem.certificates(PkiFiles.read(file), file.toString()).getFirst();
  }
}
