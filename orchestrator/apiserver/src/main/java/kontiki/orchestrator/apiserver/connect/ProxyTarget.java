package kontiki.orchestrator.apiserver.connect;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.HttpRequester;

/**
 * A backend in the cluster that a proxy request is forwarded to.
 *
 * @param host a host name or IP address
 * @param port -1 for the scheme's default
 * @param client the client that sends the requests
 */
record ProxyTarget(String scheme, String host, int port, HttpRequester client) {
  /** The characters allowed unescaped in a URL query (RFC 3986), plus the percent sign. */
  private static final String QUERY_CHARACTERS = "-._~!$&'()*+,;=:@/?%[]";

  static int port(String text) {
    if (text.isEmpty()) {
      return -1;
    }
    if (!text.matches("\\d{1,5}")) {
      throw ApiErrors.badRequest("the port \"" + text + "\" is not a number");
    }
    return Integer.parseInt(text);
  }

  /**
   * Rejects loopback, link-local and other non-routable addresses, so that permission to proxy to
   * pods does not expose services on the API server's host.
   */
  static void requireAllowed(InetAddress address) {
    boolean broadcast =
        address instanceof Inet4Address && address.getHostAddress().equals("255.255.255.255");
    if (address.isAnyLocalAddress()
        || address.isLoopbackAddress()
        || address.isLinkLocalAddress()
        || address.isMulticastAddress()
        || broadcast) {
      throw ApiErrors.badRequest("address not allowed");
    }
  }

  /**
   * Checks the addresses that a name resolved to and returns the one to connect to. The name must
   * not be used again, because a second lookup could return an unchecked address.
   */
  static String checkedAddress(List<InetAddress> addresses) {
    addresses.forEach(ProxyTarget::requireAllowed);
    return IpAddresses.text(addresses.getFirst());
  }

  /**
   * @param path the decoded path, starting with a slash
   * @param query the raw query from the client, which may lack escapes
   */
  URI uri(String path, String query) {
    try {
      String text = new URI(scheme, null, host, port, path, null, null).toASCIIString();
      return new URI(query.isEmpty() ? text : text + "?" + escaped(query));
    } catch (URISyntaxException e) {
      throw ApiErrors.badRequest("invalid proxy URL: " + e.getMessage());
    }
  }

  private static String escaped(String query) {
    StringBuilder text = new StringBuilder(query.length());
    for (int i = 0; i < query.length(); i++) {
      char c = query.charAt(i);
      boolean plain = c < 128 && (Character.isLetterOrDigit(c) || QUERY_CHARACTERS.indexOf(c) >= 0);
      if (plain) {
        text.append(c);
      } else {
        text.append('%').append("%02X".formatted((int) c));
      }
    }
    return text.toString();
  }
}
