package kontiki.node.gateway.route;

import java.net.InetAddress;

/**
 * The client of a request. Behind a trusted proxy, these are the values that the proxy reported.
 *
 * @param https whether the client used TLS
 * @param port the port that the client connected to
 */
public record OriginalClient(InetAddress address, boolean https, int port) {
  private static final InetAddress UNKNOWN = InetAddress.ofLiteral("0.0.0.0");

  /** Returns a client of which only the scheme is known. */
  static OriginalClient unknown(boolean https) {
    return new OriginalClient(UNKNOWN, https, https ? 443 : 80);
  }

  public String scheme() {
    return https ? "https" : "http";
  }
}
