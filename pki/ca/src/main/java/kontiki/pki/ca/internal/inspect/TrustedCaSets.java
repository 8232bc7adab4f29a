package kontiki.pki.ca.internal.inspect;

import java.io.IOException;
import java.nio.file.Files;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.CrlStore;
import kontiki.pki.ca.internal.x509.CertificateChecks;

/** The CAs and CRLs of each set that has a CA, for checking certificates against. Immutable. */
public record TrustedCaSets(Map<CertificateSet, CaBundle> sets) {
  public static final TrustedCaSets NONE = new TrustedCaSets(Map.of());

  /** The CA certificates and CRLs of one set. */
  public record CaBundle(List<X509Certificate> cas, List<X509CRL> crls) {}

  /** Loads a directory's CAs and CRLs, or throws PkiException if a file cannot be parsed. */
  public static TrustedCaSets of(PkiDirectory directory) throws IOException {
    Map<CertificateSet, CaBundle> sets = new EnumMap<>(CertificateSet.class);
    for (CertificateSet set : CertificateSet.values()) {
      if (Files.exists(directory.caCertificate(set))) {
        List<X509Certificate> cas = new CaStore(directory).bundle(set);
        sets.put(set, new CaBundle(cas, new CrlStore(directory).crls(set)));
      }
    }
    return new TrustedCaSets(sets);
  }

  /** Returns the set whose CA signed the certificate, or whose CA it is. */
  public Optional<CertificateSet> signerOf(X509Certificate certificate) {
    return sets.entrySet().stream()
        .filter(one ->
            one.getValue().cas.stream().anyMatch(ca -> Certificates.isSignedBy(certificate, ca)))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns when one of these CAs revoked the certificate; empty if none did. */
  public Optional<Instant> revocationTime(X509Certificate certificate) {
    return sets.values().stream()
        .flatMap(bundle -> Revocations.revoked(bundle.crls, certificate).stream())
        .findFirst();
  }

  /** Returns why a set does not trust a chain; empty if it does. Key usages are not checked. */
  Optional<String> rejectionReason(CertificateSet set, List<X509Certificate> chain, Instant now) {
    CaBundle bundle = Objects.requireNonNull(sets.get(set), "unknown certificate set");
    X509Certificate leaf = chain.getFirst();
    if (CertificateChecks.chainError(chain, bundle.cas, leaf.getNotAfter().toInstant())
        .isPresent()) {
      boolean sameName =
          bundle.cas.stream()
              .anyMatch(one ->
                  one.getSubjectX500Principal().equals(chain.getLast().getIssuerX500Principal()));
      return Optional.of(
          sameName
              ? "its CA has the same name but a different key: it is from another cluster, or from"
                  + " before a CA rotation"
              : "it is signed by a different CA");
    }
    for (X509Certificate one : chain) {
      Optional<Instant> revoked = Revocations.revoked(bundle.crls, one);
      if (revoked.isPresent()) {
        return Optional.of("it was revoked on " + revoked.get());
      }
    }
    return Certificates.validityError(leaf, now).map(reason -> "it " + reason);
  }
}
