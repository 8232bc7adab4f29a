package kontiki.pki.ca;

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

/**
 * One certificate in the listing of a PKI directory. Immutable.
 *
 * @param name the file name, or the user name for a certificate from {@code kontiki pki issue}
 * @param certificate empty if only the key exists
 * @param revoked the revocation time, if revoked
 */
record ListedCertificate(
    CertificateSet set,
    Kind kind,
    String name,
    Optional<X509Certificate> certificate,
    Optional<Instant> revoked) {

  /** The kind of certificate. */
  enum Kind {
    /** The set's CA. */
    AUTHORITY,
    /** The certificate of a cluster component. */
    CERTIFICATE,
    /** A certificate issued to a user or an external program. */
    ISSUED
  }

  /** Lists all certificates by set, with each set's CA first. */
  static List<ListedCertificate> of(PkiDirectory directory, Instant now) throws IOException {
    List<ListedCertificate> all = new ArrayList<>();
    for (CertificateSet set : CertificateSet.values()) {
      if (!Files.isDirectory(directory.root().resolve(set.directory()))) {
        continue;
      }
      List<X509CRL> lists = new RevocationRegister(directory).lists(set);
      if (Files.exists(directory.authority(set))) {
        for (X509Certificate one : new Authorities(directory).bundle(set)) {
          all.add(of(set, Kind.AUTHORITY, Holder.of(one).name(), one, lists));
        }
      }
      for (String name : PkiVerifier.names(directory, set)) {
        Path file = directory.certificate(set, name);
        all.add(
            Files.exists(file)
                ? of(set, Kind.CERTIFICATE, name, certificate(file), lists)
                : new ListedCertificate(
                    set, Kind.CERTIFICATE, name, Optional.empty(), Optional.empty()));
      }
      for (X509Certificate one : new IssuedCertificates(directory).all(set, now)) {
        all.add(of(set, Kind.ISSUED, Holder.of(one).name(), one, lists));
      }
    }
    return all;
  }

  private static ListedCertificate of(
      CertificateSet set, Kind kind, String name, X509Certificate one, List<X509CRL> lists) {
    return new ListedCertificate(
        set, kind, name, Optional.of(one), Revocations.revoked(lists, one));
  }

  private static X509Certificate certificate(Path file) throws IOException {
    return Pem.certificates(PkiFiles.read(file), file.toString()).getFirst();
  }

  /**
   * Returns why the certificate needs attention; empty if it stays valid for the given period. A
   * revoked certificate of a user or external program needs none.
   */
  Optional<String> alarm(Duration ahead, Instant now) {
    if (kind == Kind.ISSUED && revoked.isPresent()) {
      return Optional.empty();
    }
    if (certificate.isEmpty()) {
      return Optional.of("is missing");
    }
    Instant until = certificate.get().getNotAfter().toInstant();
    return revoked.isPresent() && !until.isBefore(now)
        ? Optional.of("was revoked on " + Options.time(revoked.get()))
        : alarm(until, ahead, now);
  }

  /** Returns the warning for a certificate of which only the expiry time is known. */
  static Optional<String> alarm(Instant until, Duration ahead, Instant now) {
    if (until.isBefore(now)) {
      return Optional.of("expired on " + Options.time(until));
    }
    return until.isBefore(now.plus(ahead))
        ? Optional.of("expires on " + Options.time(until))
        : Optional.empty();
  }
}
