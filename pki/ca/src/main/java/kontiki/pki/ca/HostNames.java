package kontiki.pki.ca;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import kontiki.pki.ca.internal.x509.SubjectAltNames;

/** Hostname verification (RFC 6125) that depends only on the JDK. Stateless. */
public final class HostNames {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private HostNames() {}

  /**
   * Returns whether the certificate is valid for the host. A wildcard matches the whole first
   * label; the common name is ignored.
   */
  public static boolean matches(X509Certificate certificate, String host) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return false;
    }
    if (names == null) {
      return false;
    }
    String expected = SubjectAltNames.canonical(host);
    String parentDomain = expected.substring(expected.indexOf('.') + 1);
    return names.stream()
        .anyMatch(name -> {
          String value = SubjectAltNames.canonical(String.valueOf(name.get(1)));
          return switch ((Integer) name.get(0)) {
            case DNS_NAME ->
                value.equals(expected)
                    || (expected.contains(".") && value.equals("*." + parentDomain));
            case IP_ADDRESS -> value.equals(expected);
            default -> false;
          };
        });
  }
}
