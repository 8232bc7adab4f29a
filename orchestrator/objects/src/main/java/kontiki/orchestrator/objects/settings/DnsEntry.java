package kontiki.orchestrator.objects.settings;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.regex.Pattern;
import kontiki.base.Internal;
import kontiki.orchestrator.api.value.IpAddresses;

/**
 * A DNS record from a ConfigMap. In this package, a name is in lower case and ends with a dot. The
 * static methods throw an IllegalArgumentException that quotes an invalid text.
 *
 * @param owner empty for the name in the query
 * @param value an IP address or a name
 */
@Internal
public record DnsEntry(String owner, int ttlSeconds, int type, String value) {
  public static final int A = 1;
  public static final int CNAME = 5;
  public static final int PTR = 12;
  public static final int AAAA = 28;
  public static final int ANY = 255;

  /** As for the cluster's own records. */
  static final int DEFAULT_TTL_SECONDS = 5;

  static final int PORT = 53;

  /** The most servers of one domain, as in CoreDNS. */
  static final int MAX_SERVERS = 15;

  static final int MAX_NAME_LENGTH = 254;

  /** A last label of only digits is a mistyped address. */
  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?([a-z0-9_/-]{1,63}\\.)*(?!\\d+\\.$)[a-z0-9_-]{1,63}\\.");

  static DnsEntry ofAddress(String address, int ttlSeconds) {
    if (!IpAddresses.isAddress(address)) {
      throw new IllegalArgumentException("'" + address + "' is not an IP address");
    }
    int type = InetAddress.ofLiteral(address).getAddress().length == 4 ? A : AAAA;
    return new DnsEntry("", ttlSeconds, type, address);
  }

  static String absolute(String text) {
    return text.toLowerCase(Locale.ROOT) + (text.endsWith(".") ? "" : ".");
  }

  /** Parses a name that may start with {@code *.}. */
  static String nameOrWildcard(String text) {
    String name = absolute(text);
    if (name.length() > MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("'" + text + "' is not a DNS name");
    }
    return name;
  }

  static String name(String text) {
    if (text.startsWith("*")) {
      throw new IllegalArgumentException("'" + text + "' cannot be a wildcard");
    }
    return nameOrWildcard(text);
  }

  /** Returns a name without its first label. The root is its own parent. */
  public static String parent(String name) {
    String rest = name.substring(name.indexOf('.') + 1);
    return rest.isEmpty() ? "." : rest;
  }

  static boolean isIn(String name, String zone) {
    return zone.equals(".") || name.equals(zone) || name.endsWith("." + zone);
  }

  /** Nodes answer for the cluster domain themselves. Only the default one is known here. */
  static void requireForwardable(String zone) {
    if (isIn(zone, "cluster.local.")) {
      throw new IllegalArgumentException("names in the cluster domain are never forwarded");
    }
  }

  /** Parses an IP address with an optional port. */
  static InetSocketAddress server(String text) {
    int colon = text.startsWith("[") ? text.lastIndexOf("]:") + 1 : text.indexOf(':');
    boolean hasPort = colon > 0 && text.indexOf(':', colon + 1) < 0;
    try {
      return new InetSocketAddress(
          InetAddress.ofLiteral(hasPort ? text.substring(0, colon) : text),
          hasPort ? Integer.parseInt(text.substring(colon + 1)) : PORT);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + text + "' is not an IP address", e);
    }
  }
}
