package kontiki.pki.ca;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import kontiki.pki.ca.CertificateExpiries.Expiry;

/**
 * @deprecated use {@link CertificateExpiries}
 */
@Deprecated
public record CertificateEnds(List<End> all) {
  public static final String ANNOTATION = CertificateExpiries.ANNOTATION;

  /** See {@link Expiry}. */
  public record End(CertificateSet set, String name, Instant until) {
    @Override
    public String toString() {
      return new Expiry(set, name, until).toString();
    }
  }

  public CertificateEnds {
    all = List.copyOf(all);
  }

  public static CertificateEnds of(PkiDirectory directory) throws IOException {
    return parse(CertificateExpiries.of(directory).text());
  }

  public static CertificateEnds parse(String text) {
    return new CertificateEnds(
        CertificateExpiries.parse(text).all().stream()
            .map(expiry -> new End(expiry.set(), expiry.name(), expiry.notAfter()))
            .toList());
  }

  public String text() {
    return toExpiries().text();
  }

  CertificateExpiries toExpiries() {
    return new CertificateExpiries(
        all.stream().map(end -> new Expiry(end.set, end.name, end.until)).toList());
  }
}
