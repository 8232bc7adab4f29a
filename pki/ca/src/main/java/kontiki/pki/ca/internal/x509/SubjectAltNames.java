package kontiki.pki.ca.internal.x509;

import java.net.InetAddress;
import java.util.Locale;

/** Normalizes DNS names and IP addresses, so that SANs can be compared. */
public final class SubjectAltNames {
  private SubjectAltNames() {}

  /** Normalizes a host: an IPv6 address has many spellings, and DNS names are case-insensitive. */
  public static String canonical(String host) {
    return isAddress(host)
        ? InetAddress.ofLiteral(host).getHostAddress()
        : host.toLowerCase(Locale.ROOT);
  }

  /** Returns whether the host is an IP literal. Never queries DNS. */
  static boolean isAddress(String host) {
    try {
      InetAddress.ofLiteral(host);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
