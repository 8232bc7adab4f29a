package kontiki.pki.ca;

import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import kontiki.pki.ca.CertificateRequest.NameKind;

/**
 * Builds the text that describes the certificates, CSRs, CRLs and keys in a file. Single-use; not
 * thread-safe.
 */
final class Inspection {
  private static final int MOST_REVOKED = 20;

  private final KnownSets sets;
  private final CertificateWords words;
  private final List<String> lines = new ArrayList<>();

  private Inspection(KnownSets sets, Instant now) {
    this.sets = sets;
    this.words = new CertificateWords(sets, now);
  }

  /** Returns the report for a whole file. */
  static List<String> of(Contents contents, KnownSets sets, Instant now) {
    Inspection inspection = new Inspection(sets, now);
    inspection.addChain(contents.certificates());
    contents.requests().forEach(inspection::add);
    contents.revocations().forEach(inspection::add);
    contents.keys().forEach(key -> inspection.add(key, contents));
    for (PublicKey key : contents.publicKeys()) {
      inspection.lines.add("a public key: " + CertificateWords.key(key));
    }
    if (contents.hasEncryptedKey()) {
      inspection.lines.add("an encrypted private key: decrypt it with `openssl pkey`");
    }
    return List.copyOf(inspection.lines);
  }

  /** Returns the report for a chain presented by a server. */
  static List<String> ofChain(List<X509Certificate> chain, KnownSets sets, Instant now) {
    Inspection inspection = new Inspection(sets, now);
    inspection.addChain(chain);
    return List.copyOf(inspection.lines);
  }

  private void addChain(List<X509Certificate> chain) {
    for (int i = 0; i < chain.size(); i++) {
      X509Certificate one = chain.get(i);
      lines.add(
          chain.size() == 1 ? "a certificate" : "certificate " + (i + 1) + " of " + chain.size());
      lines.addAll(words.facts(one));
      words.warnings(one).forEach(this::warn);
      boolean last = i + 1 == chain.size();
      if (!last && !Chains.isAuthority(one) && !Chains.signedBy(one, chain.get(i + 1))) {
        warn("it is not signed by the next certificate: a server must send its chain in order");
      }
    }
  }

  private void add(CertificateRequest request) {
    lines.add("a certificate signing request");
    lines.add(CertificateWords.fact("subject", Holder.of(request).toString()));
    for (NameKind kind : Set.copyOf(request.nameKinds()).stream().sorted().toList()) {
      lines.add(CertificateWords.fact("SANs", String.join(", ", request.names(kind))));
    }
    lines.add(CertificateWords.fact("key", CertificateWords.key(request.key())));
  }

  private void add(X509CRL list) {
    Set<? extends X509CRLEntry> revoked =
        list.getRevokedCertificates() == null ? Set.of() : list.getRevokedCertificates();
    lines.add("a certificate revocation list, entries: " + revoked.size());
    lines.add(CertificateWords.fact("issuer", list.getIssuerX500Principal().getName()));
    lines.add(CertificateWords.fact("updated", Options.time(list.getThisUpdate().toInstant())));
    revoked.stream()
        .sorted(Comparator.comparing(X509CRLEntry::getRevocationDate).reversed())
        .limit(MOST_REVOKED)
        .forEach(entry ->
            lines.add(
                CertificateWords.fact(
                    "revoked",
                    entry.getSerialNumber().toString(16)
                        + " on "
                        + Options.time(entry.getRevocationDate().toInstant()))));
    if (revoked.size() > MOST_REVOKED) {
      lines.add(CertificateWords.fact("revoked", revoked.size() - MOST_REVOKED + " more"));
    }
    sets.sets().entrySet().stream()
        .filter(set ->
            set.getValue().authorities().stream()
                .anyMatch(authority -> Revocations.isSignedBy(list, authority)))
        .map(set -> set.getKey().directory())
        .findFirst()
        .ifPresentOrElse(
            set -> lines.add(CertificateWords.fact("set", set)),
            () -> {
              if (!sets.sets().isEmpty()) {
                warn("it is not signed by a CA of this cluster, so it applies to no set");
              }
            });
  }

  private void add(PrivateKey key, Contents contents) {
    lines.add("a private key: " + CertificateWords.key(key));
    if (!contents.certificates().isEmpty()
        && contents.certificates().stream().noneMatch(one -> Pem.matches(one, key))) {
      warn("it does not match any certificate in this file");
    }
  }

  private void warn(String text) {
    lines.add("  warning: " + text);
  }
}
