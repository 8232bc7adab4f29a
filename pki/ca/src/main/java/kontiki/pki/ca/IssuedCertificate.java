package kontiki.pki.ca;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.Internal;
import kontiki.pki.ca.internal.files.IssuedCertificateStore;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.x509.SubjectIdentity;

/**
 * What is needed to revoke a certificate by its user's name. Immutable.
 *
 * @param name the common name
 * @param issuer the CA's subject, in the format of RFC 2253
 */
@Internal
public record IssuedCertificate(BigInteger serial, String name, String issuer, Instant notAfter) {

  public static IssuedCertificate of(X509Certificate certificate) {
    return new IssuedCertificate(
        certificate.getSerialNumber(),
        SubjectIdentity.of(certificate).name(),
        certificate.getIssuerX500Principal().getName(),
        certificate.getNotAfter().toInstant());
  }

  /** Returns the files that {@link #read} reads. Only the administrator's is ever rewritten. */
  public static List<Path> files(PkiDirectory directory, CertificateSet set) throws IOException {
    List<Path> files = new ArrayList<>(new IssuedCertificateStore(directory).allFiles(set));
    Path admin = directory.certificate(set, "admin");
    if (set == CertificateSet.API_SERVER && Files.exists(admin)) {
      files.add(admin);
    }
    return files;
  }

  /**
   * Returns what this host has issued: with {@code pki issue}, for CSRs, and for its administrator.
   */
  public static List<IssuedCertificate> read(
      PkiDirectory directory, CertificateSet set, Instant now) throws IOException {
    List<IssuedCertificate> all = new ArrayList<>();
    for (Path file : files(directory, set)) {
      try {
        all.add(of(PkiFiles.certificate(file)));
      } catch (NoSuchFileException _) {
        // Another process has just deleted this copy of an expired certificate.
      }
    }
    return all.stream().filter(one -> one.isRetained(now)).toList();
  }

  /** Returns whether the certificate is valid, or expired only recently. */
  public boolean isRetained(Instant now) {
    return IssuedCertificateStore.isRetained(notAfter, now);
  }
}
