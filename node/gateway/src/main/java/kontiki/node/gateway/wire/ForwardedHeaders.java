package kontiki.node.gateway.wire;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.OriginalClient;
import kontiki.orchestrator.api.value.IpAddresses;

/** Handles headers that describe the client to a backend. Only trusted proxies may send them. */
final class ForwardedHeaders {

  private static final int MAX_HOPS = 5;
  private static final AsciiString FOR = AsciiString.cached("x-forwarded-for");
  private static final AsciiString PROTO = AsciiString.cached("x-forwarded-proto");
  private static final AsciiString HOST = AsciiString.cached("x-forwarded-host");
  private static final AsciiString PORT = AsciiString.cached("x-forwarded-port");
  private static final AsciiString REAL_IP = AsciiString.cached("x-real-ip");
  private static final AsciiString SCHEME = AsciiString.cached("x-forwarded-scheme");

  /** Applications trust these, because they expect a proxy to set them. */
  private static final Set<String> PROXY_HEADERS =
      Set.of(
          FOR.toString(),
          PROTO.toString(),
          HOST.toString(),
          PORT.toString(),
          REAL_IP.toString(),
          "forwarded",
          "x-forwarded-method",
          "x-forwarded-prefix",
          "x-forwarded-protocol",
          SCHEME.toString(),
          "x-forwarded-server",
          "x-forwarded-ssl",
          "x-forwarded-uri",
          "x-original-forwarded-for",
          "x-original-method",
          "x-original-uri",
          "x-original-url",
          "x-rewrite-url",
          "x-scheme");

  private ForwardedHeaders() {}

  /** Returns the original client: the last X-Forwarded-For address that is not a trusted proxy. */
  static OriginalClient peer(HttpHeaders headers, ClientConnectionInfo client, int localPort) {
    if (!client.isTrustedProxy()) {
      return new OriginalClient(client.address(), client.secure(), localPort);
    }
    InetAddress address = client.address();
    for (String hop : List.of(String.join(",", headers.getAll(FOR)).split(",", -1)).reversed()) {
      Optional<InetAddress> previous = address(hop.strip());
      if (previous.isEmpty() || !client.trustedProxies().test(address)) {
        break;
      }
      address = previous.get();
    }
    String proto = headers.get(PROTO);
    boolean https = proto == null ? client.secure() : proto.regionMatches(true, 0, "https", 0, 5);
    String port = headers.get(PORT, "");
    int defaultPort = proto == null ? localPort : https ? 443 : 80;
    return new OriginalClient(
        address, https, port.matches("[0-9]{1,5}") ? Integer.parseInt(port) : defaultPort);
  }

  /** Some load balancers add the client's port. */
  private static Optional<InetAddress> address(String hop) {
    String text = hop.replaceFirst("^(?:\\[(.*)]|([0-9.]+))(?::[0-9]+)?$", "$1$2");
    return IpAddresses.isAddress(text)
        ? Optional.of(InetAddress.ofLiteral(text))
        : Optional.empty();
  }

  static void set(HttpHeaders headers, ClientConnectionInfo client, OriginalClient peer) {
    if (!client.isTrustedProxy()) {
      removeAllSpellings(headers, PROXY_HEADERS);
    }
    // CGI backends would interpret this header as the variable HTTP_PROXY.
    headers.remove("proxy");
    String address = IpAddresses.text(client.address());
    String before = String.join(", ", headers.getAll(FOR));
    headers
        .set(FOR, before.isEmpty() ? address : before + ", " + address)
        .set(REAL_IP, IpAddresses.text(peer.address()))
        .set(PORT, peer.port())
        .set(SCHEME, peer.scheme());
    if (!headers.contains(PROTO)) {
      headers.set(PROTO, peer.scheme());
    }
    if (!headers.contains(HOST)) {
      headers.set(HOST, headers.get(HttpHeaderNames.HOST, ""));
    }
  }

  /** Removes what {@link #set} adds, but ingress-nginx does not send to an auth-url. */
  static void removeForAuthServer(
      HttpHeaders received, HttpHeaders sent, ClientConnectionInfo client) {
    sent.remove(PROTO);
    for (AsciiString name : List.of(HOST, PORT, SCHEME)) {
      if (!client.isTrustedProxy() || !received.contains(name)) {
        sent.remove(name);
      }
    }
  }

  /**
   * Removes headers, including spellings with underscores, which many backends treat as hyphens.
   *
   * @param names in lower case, with hyphens
   */
  static void removeAllSpellings(HttpHeaders headers, Collection<String> names) {
    List<String> found = new ArrayList<>();
    for (Map.Entry<String, String> header : headers) {
      if (names.contains(canonical(header.getKey()))) {
        found.add(header.getKey());
      }
    }
    found.forEach(headers::remove);
  }

  static String canonical(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Increments the hop count. Any backend may loop back to the gateway, because tenants write
   * EndpointSlices.
   */
  static void countHop(HttpHeaders received, HttpHeaders sent) {
    sent.setInt(HttpSyntax.HOPS, Math.max(0, received.getInt(HttpSyntax.HOPS, 0)) + 1);
  }

  static boolean isLooping(HttpHeaders headers) {
    return headers.getInt(HttpSyntax.HOPS, 0) >= MAX_HOPS;
  }
}
