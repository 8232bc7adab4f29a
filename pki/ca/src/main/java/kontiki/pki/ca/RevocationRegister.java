package kontiki.pki.ca;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and updates the CRLs of a directory's CAs. Each CRL file is next to its CA bundle, where
 * the processes that trust the CA read it too. Thread-safe.
 */
final class RevocationRegister {
  private final PkiDirectory directory;
  private final Authorities authorities;

  RevocationRegister(PkiDirectory directory) {
    this.directory = directory;
    this.authorities = new Authorities(directory);
  }

  /**
   * Returns when a certificate was revoked; empty if it was not.
   *
   * @throws PkiException if the set's CRLs cannot be parsed
   */
  Optional<Instant> revoked(CertificateSet set, X509Certificate certificate) throws IOException {
    return Revocations.revoked(lists(set), certificate);
  }

  /** Returns the set's CRLs: one for each CA that has revoked a certificate. */
  List<X509CRL> lists(CertificateSet set) throws IOException {
    return Files.exists(directory.authority(set))
        ? Revocations.of(directory.authority(set), authorities.bundle(set))
        : List.of();
  }

  /**
   * Adds serial numbers to the CRL of the set's CA. Existing entries keep their date.
   *
   * @throws PkiException if the CA cannot sign on this host, or the current CRL cannot be parsed
   */
  void revoke(CertificateSet set, Collection<BigInteger> serials, Instant now) {
    var unused = directory.change(() -> write(set, serials, now));
  }

  private X509CRL write(CertificateSet set, Collection<BigInteger> serials, Instant now)
      throws IOException {
    CertificateAuthority authority = authorities.present(set, now);
    X509CRL present = null;
    List<X509CRL> all = new ArrayList<>();
    for (X509CRL list : lists(set)) {
      if (Revocations.isSignedBy(list, authority.certificate())) {
        present = list;
      } else {
        all.add(list);
      }
    }
    X509CRL next = authority.revoke(present, missing(present, serials), now);
    all.add(next);
    PkiFiles.writePublic(Revocations.beside(directory.authority(set)), encode(all));
    return next;
  }

  private static List<BigInteger> missing(
      @Nullable X509CRL present, Collection<BigInteger> serials) {
    return serials.stream()
        .distinct()
        .filter(serial -> present == null || present.getRevokedCertificate(serial) == null)
        .toList();
  }

  /** Encodes CRLs as PEM. */
  static String encode(List<X509CRL> lists) {
    StringBuilder text = new StringBuilder();
    try {
      for (X509CRL list : lists) {
        text.append(Pem.encode("X509 CRL", list.getEncoded()));
      }
      return text.toString();
    } catch (GeneralSecurityException e) {
      throw new PkiException("cannot encode the CRL", e);
    }
  }
}
