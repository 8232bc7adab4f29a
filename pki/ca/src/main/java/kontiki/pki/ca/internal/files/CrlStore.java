package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.PkiLayout;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.PemBlocks;
import org.jspecify.annotations.Nullable;

/**
 * Reads and updates the CRLs of a directory's CAs. Each CRL file is next to its CA bundle, where
 * the processes that trust the CA read it too. Thread-safe.
 */
public final class CrlStore {
  private final PkiLayout directory;
  private final CaStore caStore;

  public CrlStore(PkiLayout directory) {
    this.directory = directory;
    this.caStore = new CaStore(directory);
  }

  /**
   * Returns when a certificate was revoked; empty if it was not.
   *
   * @throws PkiException if the set's CRLs cannot be parsed
   */
  public Optional<Instant> revocationTime(CertificateSet set, X509Certificate certificate)
      throws IOException {
    return Revocations.revoked(crls(set), certificate);
  }

  /** Returns the set's CRLs: one for each CA that has revoked a certificate. */
  public List<X509CRL> crls(CertificateSet set) throws IOException {
    return Files.exists(directory.caCertificate(set))
        ? Revocations.of(directory.caCertificate(set), caStore.bundle(set))
        : List.of();
  }

  /**
   * Adds serial numbers to the CRL of the set's CA. Existing entries keep their date. If the CA has
   * several CRLs, they become one.
   *
   * @throws PkiException if the CA cannot sign on this host, or the current CRL cannot be parsed
   */
  public void revoke(CertificateSet set, Collection<BigInteger> serials, Instant now) {
    PkiDirectoryLock.withLock(directory, () -> write(set, serials, now));
  }

  private X509CRL write(CertificateSet set, Collection<BigInteger> serials, Instant now)
      throws IOException {
    CertificateAuthority ca = caStore.load(set, now);
    X509CRL current = null;
    List<X509CRL> all = new ArrayList<>();
    List<BigInteger> added = new ArrayList<>(serials);
    for (X509CRL crl : crls(set)) {
      if (!Revocations.isSignedBy(crl, ca.certificate())) {
        all.add(crl);
      } else if (current == null) {
        current = crl;
      } else {
        added.addAll(serials(List.of(crl)));
      }
    }
    X509CRL next = ca.revoke(current, notYetRevoked(current, added), now);
    all.add(next);
    PkiFiles.writePublic(Revocations.crlFile(directory.caCertificate(set)), encode(all));
    return next;
  }

  private static List<BigInteger> notYetRevoked(
      @Nullable X509CRL current, Collection<BigInteger> serials) {
    return serials.stream()
        .distinct()
        .filter(serial -> current == null || current.getRevokedCertificate(serial) == null)
        .toList();
  }

  /** Returns the serial numbers that the CRLs list. */
  public static Set<BigInteger> serials(List<X509CRL> crls) {
    Set<BigInteger> serials = new TreeSet<>();
    for (X509CRL crl : crls) {
      Set<? extends X509CRLEntry> revoked = crl.getRevokedCertificates();
      if (revoked != null) {
        revoked.forEach(one -> serials.add(one.getSerialNumber()));
      }
    }
    return serials;
  }

  /** Encodes CRLs as PEM. */
  public static String encode(List<X509CRL> crls) {
    StringBuilder text = new StringBuilder();
    try {
      for (X509CRL crl : crls) {
        text.append(PemBlocks.encode("X509 CRL", crl.getEncoded()));
      }
      return text.toString();
    } catch (GeneralSecurityException e) {
      throw new PkiException("cannot encode the CRL", e);
    }
  }
}
