package kontiki.pki.ca.internal.inspect;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.internal.cli.PkiCliFormats;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.CrlStore;
import kontiki.pki.ca.internal.files.IssuedCertificateStore;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.x509.SubjectIdentity;

/**
 * One certificate in the listing of a PKI directory. Immutable.
 *
 * @param name the file name, or the user name for a certificate from {@code kontiki pki issue}
 * @param certificate empty if only the key exists
 * @param revoked the revocation time, if revoked
 */
public record ListedCertificate(
    CertificateSet set,
    Kind kind,
    String name,
    Optional<X509Certificate> certificate,
    Optional<Instant> revoked) {

  /** The kind of certificate. */
  public enum Kind {
    /** The set's CA. */
    AUTHORITY,
    /** The certificate of a cluster component. */
    CERTIFICATE,
    /** A certificate issued to a user or an external program. */
    ISSUED
  }

  /** Lists all certificates by set, with each set's CA first. */
  public static List<ListedCertificate> of(PkiDirectory directory, Instant now) throws IOException {
    List<ListedCertificate> all = new ArrayList<>();
    for (CertificateSet set : CertificateSet.values()) {
      if (!Files.isDirectory(directory.root().resolve(set.directory()))) {
        continue;
      }
      List<X509CRL> crls = new CrlStore(directory).crls(set);
      if (Files.exists(directory.caCertificate(set))) {
        for (X509Certificate one : new CaStore(directory).bundle(set)) {
          all.add(of(set, Kind.AUTHORITY, SubjectIdentity.of(one).name(), one, crls));
        }
      }
      for (String name : PkiVerifier.leafNames(directory, set)) {
        Path file = directory.certificate(set, name);
        all.add(
            Files.exists(file)
                ? of(set, Kind.CERTIFICATE, name, PkiFiles.certificate(file), crls)
                : new ListedCertificate(
                    set, Kind.CERTIFICATE, name, Optional.empty(), Optional.empty()));
      }
      for (X509Certificate one : new IssuedCertificateStore(directory).unexpired(set, now)) {
        all.add(of(set, Kind.ISSUED, SubjectIdentity.of(one).name(), one, crls));
      }
    }
    return all;
  }

  private static ListedCertificate of(
      CertificateSet set, Kind kind, String name, X509Certificate one, List<X509CRL> crls) {
    return new ListedCertificate(set, kind, name, Optional.of(one), Revocations.revoked(crls, one));
  }

  /**
   * Returns why the certificate needs attention; empty if it stays valid for the given period. A
   * revoked certificate of a user or external program needs none.
   */
  public Optional<String> warning(Duration warnPeriod, Instant now) {
    if (kind == Kind.ISSUED && revoked.isPresent()) {
      return Optional.empty();
    }
    if (certificate.isEmpty()) {
      return Optional.of("is missing");
    }
    Instant notAfter = certificate.get().getNotAfter().toInstant();
    return revoked.isPresent() && !notAfter.isBefore(now)
        ? Optional.of("was revoked on " + PkiCliFormats.formatTime(revoked.get()))
        : warning(notAfter, warnPeriod, now);
  }

  /** Returns the warning for a certificate of which only the expiry time is known. */
  public static Optional<String> warning(Instant notAfter, Duration warnPeriod, Instant now) {
    if (notAfter.isBefore(now)) {
      return Optional.of("expired on " + PkiCliFormats.formatTime(notAfter));
    }
    return notAfter.isBefore(now.plus(warnPeriod))
        ? Optional.of("expires on " + PkiCliFormats.formatTime(notAfter))
        : Optional.empty();
  }
}
