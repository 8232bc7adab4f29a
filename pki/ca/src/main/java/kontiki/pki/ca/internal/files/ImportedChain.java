package kontiki.pki.ca.internal.files;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.base.tls.ForeignCertificates;
import kontiki.pki.ca.CaChain;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;

/** Orders the certificates that an operator imports, and checks that they form one chain. */
public final class ImportedChain {
  private ImportedChain() {}

  /**
   * Returns all the certificates, each followed by its issuer. The first is the one that the keys
   * belong to or, without a key, the one that has signed no other.
   *
   * @param keys the private keys that were given, which must all be the same
   * @throws PkiException if a certificate or key would be left out, or clients would reject the
   *     chain
   */
  public static List<X509Certificate> of(
      List<X509Certificate> certificates, List<PrivateKey> keys, String origin, Instant now) {
    List<X509Certificate> all = certificates.stream().distinct().toList();
    if (all.isEmpty()) {
      throw new PkiException(origin + ": contains no certificate");
    }
    X509Certificate first =
        keys.isEmpty()
            ? CaChain.lowest(all).stream().findFirst().orElse(all.getFirst())
            : owner(all, keys, origin);
    List<X509Certificate> chain = CaChain.path(first, all);
    List<X509Certificate> others = all.stream().filter(one -> !chain.contains(one)).toList();
    if (!others.isEmpty()) {
      throw new PkiException(
          "%s: contains %s outside the chain of %s: keep only one chain"
              .formatted(origin, names(others), name(first)));
    }
    Certificates.requireSupportedKey(first, origin);
    for (int i = 1; i < chain.size(); i++) {
      Optional<String> error = issuerError(chain, i, now);
      if (error.isPresent()) {
        throw new PkiException(
            "%s: the issuer %s %s".formatted(origin, name(chain.get(i)), error.get()));
      }
    }
    if (chain.stream().anyMatch(ForeignCertificates::isNameless)) {
      throw new PkiException(
          origin + ": contains a certificate with an empty subject: issue it with a common name");
    }
    return chain;
  }

  private static X509Certificate owner(
      List<X509Certificate> all, List<PrivateKey> keys, String origin) {
    X509Certificate owner =
        all.stream()
            .filter(one -> keys.stream().anyMatch(key -> Pem.matches(one, key)))
            .findFirst()
            .orElseThrow(() -> new PkiException(origin + ": the key does not match " + names(all)));
    if (!keys.stream().allMatch(key -> Pem.matches(owner, key))) {
      throw new PkiException(
          origin + ": several private keys were given: keep only the one to import");
    }
    return owner;
  }

  private static Optional<String> issuerError(List<X509Certificate> chain, int index, Instant now) {
    X509Certificate issuer = chain.get(index);
    // A root of X.509 version 1 has no extensions, and clients accept it as a CA.
    if (issuer.getVersion() == 1 && CaChain.isRoot(issuer)) {
      return Certificates.validityError(issuer, now);
    }
    long casBelow = chain.stream().limit(index).filter(Certificates::isCa).count();
    return Certificates.caError(issuer, now)
        .or(() ->
            issuer.getBasicConstraints() < casBelow
                ? Optional.of(
                    "has the path length limit %s, so clients reject a chain with %s below it"
                        .formatted(issuer.getBasicConstraints(), name(chain.getFirst())))
                : Optional.empty());
  }

  private static String names(List<X509Certificate> certificates) {
    return certificates.stream().map(ImportedChain::name).collect(Collectors.joining(" and "));
  }

  private static String name(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName();
  }
}
