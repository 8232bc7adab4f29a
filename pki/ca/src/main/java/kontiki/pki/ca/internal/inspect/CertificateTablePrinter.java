package kontiki.pki.ca.internal.inspect;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import javax.security.auth.x500.X500Principal;
import kontiki.base.cli.TextColumns;
import kontiki.pki.ca.CertificateExpiries;
import kontiki.pki.ca.CertificateSubject;
import kontiki.pki.ca.internal.cli.PkiCliFormats;
import kontiki.pki.ca.internal.inspect.ListedCertificate.Kind;

/** Formats certificates with the columns of {@code kubeadm certs check-expiration}. Stateless. */
public final class CertificateTablePrinter {
  private CertificateTablePrinter() {}

  public static List<String> format(
      List<ListedCertificate> certificates,
      SortedMap<String, CertificateExpiries> others,
      Instant now) {
    List<List<String>> leaves = new ArrayList<>();
    List<List<String>> cas = new ArrayList<>();
    leaves.add(List.of("CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "CERTIFICATE AUTHORITY", "SET"));
    cas.add(List.of("CERTIFICATE AUTHORITY", "EXPIRES", "RESIDUAL TIME", "SET"));
    for (ListedCertificate one : certificates) {
      String set = one.set().directory();
      if (one.certificate().isEmpty()) {
        leaves.add(List.of(one.name(), "<missing>", "", "", set));
        continue;
      }
      X509Certificate certificate = one.certificate().get();
      Instant notAfter = certificate.getNotAfter().toInstant();
      String remaining =
          one.revoked().isPresent()
              ? "<revoked>"
              : formatResidualTime(Duration.between(now, notAfter));
      if (one.kind() == Kind.AUTHORITY) {
        cas.add(List.of(one.name(), PkiCliFormats.formatTime(notAfter), remaining, set));
      } else {
        String issuer = commonName(certificate.getIssuerX500Principal());
        leaves.add(List.of(one.name(), PkiCliFormats.formatTime(notAfter), remaining, issuer, set));
      }
    }
    List<String> lines = new ArrayList<>(TextColumns.align(leaves));
    lines.add("");
    lines.addAll(TextColumns.align(cas));
    if (!others.isEmpty()) {
      lines.add("");
      lines.addAll(TextColumns.align(hostRows(others, now)));
    }
    return lines;
  }

  private static List<List<String>> hostRows(
      SortedMap<String, CertificateExpiries> others, Instant now) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("MACHINE", "CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "SET"));
    others.forEach((machine, expiries) -> {
      for (CertificateExpiries.Expiry one : expiries.all()) {
        String remaining = formatResidualTime(Duration.between(now, one.notAfter()));
        String notAfter = PkiCliFormats.formatTime(one.notAfter());
        rows.add(List.of(machine, one.name(), notAfter, remaining, one.set().directory()));
      }
    });
    return rows;
  }

  /** Formats a duration like Kubernetes' short form, with only the largest unit. */
  static String formatResidualTime(Duration remaining) {
    if (remaining.isNegative()) {
      return "<expired>";
    }
    long days = remaining.toDays();
    if (days >= 365) {
      return days / 365 + "y";
    }
    if (days > 0) {
      return days + "d";
    }
    if (remaining.toHours() > 0) {
      return remaining.toHours() + "h";
    }
    return remaining.toMinutes() > 0 ? remaining.toMinutes() + "m" : remaining.toSeconds() + "s";
  }

  private static String commonName(X500Principal principal) {
    List<String> names = CertificateSubject.of(principal).commonNames();
    return names.size() == 1 ? names.getFirst() : principal.getName();
  }
}
