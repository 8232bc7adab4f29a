package kontiki.pki.ca;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import javax.security.auth.x500.X500Principal;
import kontiki.pki.ca.ListedCertificate.Kind;

/**
 * Formats certificates as a table with the columns of {@code kubeadm certs check-expiration}.
 * Stateless.
 */
final class PkiTable {
  private PkiTable() {}

  static List<String> of(
      List<ListedCertificate> certificates,
      SortedMap<String, CertificateEnds> others,
      Instant now) {
    List<List<String>> leaves = new ArrayList<>();
    List<List<String>> authorities = new ArrayList<>();
    leaves.add(List.of("CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "CERTIFICATE AUTHORITY", "SET"));
    authorities.add(List.of("CERTIFICATE AUTHORITY", "EXPIRES", "RESIDUAL TIME", "SET"));
    for (ListedCertificate one : certificates) {
      String set = one.set().directory();
      if (one.certificate().isEmpty()) {
        leaves.add(List.of(one.name(), "<missing>", "", "", set));
        continue;
      }
      X509Certificate certificate = one.certificate().get();
      Instant until = certificate.getNotAfter().toInstant();
      String left =
          one.revoked().isPresent() ? "<revoked>" : residual(Duration.between(now, until));
      if (one.kind() == Kind.AUTHORITY) {
        authorities.add(List.of(one.name(), Options.time(until), left, set));
      } else {
        String issuer = commonName(certificate.getIssuerX500Principal());
        leaves.add(List.of(one.name(), Options.time(until), left, issuer, set));
      }
    }
    List<String> lines = new ArrayList<>(align(leaves));
    lines.add("");
    lines.addAll(align(authorities));
    if (!others.isEmpty()) {
      lines.add("");
      lines.addAll(align(ofMachines(others, now)));
    }
    return lines;
  }

  private static List<List<String>> ofMachines(
      SortedMap<String, CertificateEnds> others, Instant now) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("MACHINE", "CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "SET"));
    others.forEach((machine, ends) -> {
      for (CertificateEnds.End one : ends.all()) {
        String left = residual(Duration.between(now, one.until()));
        String until = Options.time(one.until());
        rows.add(List.of(machine, one.name(), until, left, one.set().directory()));
      }
    });
    return rows;
  }

  /** Formats a duration like Kubernetes' short form, with only the largest unit. */
  static String residual(Duration left) {
    if (left.isNegative()) {
      return "<expired>";
    }
    long days = left.toDays();
    if (days >= 365) {
      return days / 365 + "y";
    }
    if (days > 0) {
      return days + "d";
    }
    if (left.toHours() > 0) {
      return left.toHours() + "h";
    }
    return left.toMinutes() > 0 ? left.toMinutes() + "m" : left.toSeconds() + "s";
  }

  private static String commonName(X500Principal principal) {
    List<String> names = CertificateSubject.of(principal).commonNames();
    return names.size() == 1 ? names.getFirst() : principal.getName();
  }

  private static List<String> align(List<List<String>> rows) {
    int columns = rows.getFirst().size();
    int[] widths = new int[columns];
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + 3);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }
}
