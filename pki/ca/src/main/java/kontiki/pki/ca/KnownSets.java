package kontiki.pki.ca;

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

/**
 * The CAs and CRLs of each set in a PKI directory, for checking certificates against. Immutable.
 *
 * @param sets the sets that have a CA
 */
record KnownSets(Map<CertificateSet, Trust> sets) {
  static final KnownSets NONE = new KnownSets(Map.of());

  /** The CA certificates and CRLs of one set. */
  record Trust(List<X509Certificate> authorities, List<X509CRL> revocations) {}

  /**
   * Loads the CAs and CRLs of a directory.
   *
   * @throws PkiException if a file cannot be parsed
   */
  static KnownSets of(PkiDirectory directory) throws IOException {
    Map<CertificateSet, Trust> sets = new EnumMap<>(CertificateSet.class);
    for (CertificateSet set : CertificateSet.values()) {
      if (Files.exists(directory.authority(set))) {
        List<X509Certificate> authorities = new Authorities(directory).bundle(set);
        sets.put(set, new Trust(authorities, new RevocationRegister(directory).lists(set)));
      }
    }
    return new KnownSets(sets);
  }

  /** Returns the set whose CA signed the certificate, or whose CA it is. */
  Optional<CertificateSet> signerOf(X509Certificate certificate) {
    return sets.entrySet().stream()
        .filter(one ->
            one.getValue().authorities.stream()
                .anyMatch(authority -> Chains.signedBy(certificate, authority)))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns when one of these CAs revoked the certificate; empty if none did. */
  Optional<Instant> revoked(X509Certificate certificate) {
    return sets.values().stream()
        .flatMap(trust -> Revocations.revoked(trust.revocations, certificate).stream())
        .findFirst();
  }

  /** Returns why a set does not trust a chain; empty if it does. Key usages are not checked. */
  Optional<String> refusal(CertificateSet set, List<X509Certificate> chain, Instant now) {
    Trust trust = Objects.requireNonNull(sets.get(set), "unknown certificate set");
    X509Certificate own = chain.getFirst();
    if (Chains.broken(chain, trust.authorities, own.getNotAfter().toInstant()).isPresent()) {
      boolean sameName =
          trust.authorities.stream()
              .anyMatch(one ->
                  one.getSubjectX500Principal().equals(chain.getLast().getIssuerX500Principal()));
      return Optional.of(
          sameName
              ? "its CA has the same name but a different key: it is from another cluster, or from"
                    + " before a CA rotation"
              : "it is signed by a different CA");
    }
    for (X509Certificate one : chain) {
      Optional<Instant> revoked = Revocations.revoked(trust.revocations, one);
      if (revoked.isPresent()) {
        return Optional.of("it was revoked on " + revoked.get());
      }
    }
    return Chains.untimely(own, now).map(why -> "it " + why);
  }
}
