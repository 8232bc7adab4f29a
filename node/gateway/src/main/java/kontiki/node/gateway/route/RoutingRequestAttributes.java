package kontiki.node.gateway.route;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parts of a request that routing uses.
 *
 * @param secure whether it arrived over TLS
 * @param host in lower case, without port; empty if the client sent none
 * @param query as sent, without the question mark
 * @param headers looks up a header by name; multiple values are joined by commas
 */
public record RoutingRequestAttributes(
    boolean secure,
    String method,
    String host,
    GatewayRequestPath requestPath,
    String query,
    Function<String, Optional<String>> headers,
    OriginalClient peer) {

  /**
   * Parses the parts of a request line.
   *
   * @param authority host and port as the client sent them
   * @param target path and query, or an absolute URL as sent to a proxy
   */
  public static RoutingRequestAttributes of(
      boolean secure,
      String method,
      String authority,
      String target,
      Function<String, Optional<String>> headers) {
    String local = originForm(target);
    int queryStart = local.indexOf('?');
    return new RoutingRequestAttributes(
        secure,
        method,
        host(authority),
        GatewayRequestPath.of(queryStart < 0 ? local : local.substring(0, queryStart)),
        queryStart < 0 ? "" : local.substring(queryStart + 1),
        headers,
        OriginalClient.unknown(secure));
  }

  /** Returns a copy with this client. */
  public RoutingRequestAttributes withPeer(OriginalClient client) {
    return new RoutingRequestAttributes(secure, method, host, requestPath, query, headers, client);
  }

  /** Returns the path and query of a target that may be an absolute URL. */
  public static String originForm(String target) {
    int scheme = target.startsWith("/") ? -1 : target.indexOf("://");
    if (scheme < 0) {
      return target;
    }
    int path = target.indexOf('/', scheme + 3);
    return path < 0 ? "/" : target.substring(path);
  }

  private static String host(String authority) {
    int end = authority.startsWith("[") ? authority.indexOf(']') + 1 : authority.indexOf(':');
    String host = end <= 0 ? authority : authority.substring(0, end);
    String withoutTrailingDot = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    return withoutTrailingDot.toLowerCase(Locale.ROOT);
  }

  /** Returns the percent-decoded path. Encoded slashes stay encoded. */
  public String path() {
    return requestPath.text();
  }

  /** Returns the path and query as they were sent. */
  public String target() {
    return query.isEmpty() ? requestPath.raw() : requestPath.raw() + "?" + query;
  }

  /** Returns the host and port as they were sent. */
  public String authority() {
    return headers.apply("host").orElse(host);
  }

  /**
   * Returns whether a segment of the path is {@code .} or {@code ..}. Browsers resolve these before
   * sending a request; a backend that resolved them would serve a different path from the one that
   * was routed.
   */
  public boolean hasDotSegment() {
    return requestPath.hasDotSegment();
  }

  /** Returns the first value of a cookie, as sent. As in nginx, the name may be in any case. */
  Optional<String> cookie(String name) {
    String start = name + "=";
    return Arrays.stream(headers.apply("cookie").orElse("").split("[;,]", -1))
        .map(String::strip)
        .filter(cookie -> cookie.regionMatches(true, 0, start, 0, start.length()))
        .findFirst()
        .map(cookie -> cookie.substring(start.length()));
  }

  /** Returns the first value of a query parameter, as sent. */
  public Optional<String> parameter(String name) {
    for (String pair : query.split("&", -1)) {
      int equals = pair.indexOf('=');
      if ((equals < 0 ? pair : pair.substring(0, equals)).equals(name)) {
        return Optional.of(equals < 0 ? "" : pair.substring(equals + 1));
      }
    }
    return Optional.empty();
  }
}
