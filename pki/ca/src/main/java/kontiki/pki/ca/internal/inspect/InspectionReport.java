package kontiki.pki.ca.internal.inspect;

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
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.CertificateRequest.NameKind;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.internal.cli.PkiCliFormats;
import kontiki.pki.ca.internal.x509.SubjectIdentity;

/** Describes the certificates, CSRs, CRLs and keys in a file. Single-use; not thread-safe. */
public final class InspectionReport {
  private static final int MAX_REVOKED_ENTRIES = 20;

  private final TrustedCaSets sets;
  private final CertificateDescriber describer;
  private final List<String> lines = new ArrayList<>();

  private InspectionReport(TrustedCaSets sets, Instant now) {
    this.sets = sets;
    this.describer = new CertificateDescriber(sets, now);
  }

  /** Returns the report for a whole file. */
  public static List<String> of(PkiFileContents contents, TrustedCaSets sets, Instant now) {
    InspectionReport report = new InspectionReport(sets, now);
    report.addChain(contents.certificates());
    contents.requests().forEach(report::add);
    contents.crls().forEach(report::add);
    contents.keys().forEach(key -> report.add(key, contents));
    for (PublicKey key : contents.publicKeys()) {
      report.lines.add("a public key: " + CertificateDescriber.describeKey(key));
    }
    if (!contents.encryptedKeys().isEmpty()) {
      report.lines.add("an encrypted private key: decrypt it with `openssl pkey`");
    }
    return List.copyOf(report.lines);
  }

  /** Returns the report for a chain presented by a server. */
  public static List<String> ofChain(List<X509Certificate> chain, TrustedCaSets sets, Instant now) {
    InspectionReport report = new InspectionReport(sets, now);
    report.addChain(chain);
    return List.copyOf(report.lines);
  }

  private void addChain(List<X509Certificate> chain) {
    for (int i = 0; i < chain.size(); i++) {
      X509Certificate certificate = chain.get(i);
      lines.add(
          chain.size() == 1 ? "a certificate" : "certificate " + (i + 1) + " of " + chain.size());
      lines.addAll(describer.describe(certificate));
      describer.warnings(certificate).forEach(this::warn);
      boolean last = i + 1 == chain.size();
      if (!last
          && !Certificates.isCa(certificate)
          && !Certificates.isSignedBy(certificate, chain.get(i + 1))) {
        warn("it is not signed by the next certificate: a server must send its chain in order");
      }
    }
  }

  private void add(CertificateRequest request) {
    lines.add("a certificate signing request");
    addField("subject", SubjectIdentity.of(request.csr()).toString());
    for (NameKind kind : Set.copyOf(request.nameKinds()).stream().sorted().toList()) {
      addField("SANs", String.join(", ", request.names(kind)));
    }
    addField("key", CertificateDescriber.describeKey(request.csr().key()));
  }

  private void add(X509CRL crl) {
    Set<? extends X509CRLEntry> revoked =
        crl.getRevokedCertificates() == null ? Set.of() : crl.getRevokedCertificates();
    lines.add("a certificate revocation list, entries: " + revoked.size());
    addField("issuer", crl.getIssuerX500Principal().getName());
    addField("updated", PkiCliFormats.formatTime(crl.getThisUpdate().toInstant()));
    revoked.stream()
        .sorted(Comparator.comparing(X509CRLEntry::getRevocationDate).reversed())
        .limit(MAX_REVOKED_ENTRIES)
        .forEach(entry ->
            addField(
                "revoked",
                entry.getSerialNumber().toString(16)
                    + " on "
                    + PkiCliFormats.formatTime(entry.getRevocationDate().toInstant())));
    if (revoked.size() > MAX_REVOKED_ENTRIES) {
      addField("revoked", revoked.size() - MAX_REVOKED_ENTRIES + " more");
    }
    sets.sets().entrySet().stream()
        .filter(
            set -> set.getValue().cas().stream().anyMatch(ca -> Revocations.isSignedBy(crl, ca)))
        .map(set -> set.getKey().directory())
        .findFirst()
        .ifPresentOrElse(
            set -> addField("set", set),
            () -> {
              if (!sets.sets().isEmpty()) {
                warn("it is not signed by a CA of this cluster, so it applies to no set");
              }
            });
  }

  private void add(PrivateKey key, PkiFileContents contents) {
    lines.add("a private key: " + CertificateDescriber.describeKey(key));
    if (!contents.certificates().isEmpty()
        && contents.certificates().stream()
            .noneMatch(certificate -> Pem.matches(certificate, key))) {
      warn("it does not match any certificate in this file");
    }
  }

  private void addField(String name, String value) {
    lines.add(CertificateDescriber.formatField(name, value));
  }

  private void warn(String text) {
    lines.add("  warning: " + text);
  }
}
