package kontiki.kvstore.server.front;

import java.util.List;
import java.util.regex.Pattern;
import kontiki.pki.transport.HttpExchange;

/**
 * Decides which HTTP requests the client URLs serve. gRPC requests are not affected.
 *
 * @param gateway whether the JSON gateway is enabled
 * @param origins the web origins that may use the gateway and read responses
 * @param hosts the Host headers that are accepted without TLS; empty or {@code *} for all
 */
public record HttpAccessPolicy(boolean gateway, List<String> origins, List<String> hosts) {
  public static final String ANY = "*";

  /** Unlike etcd's default, this allows no web page to use the gateway. */
  public static final HttpAccessPolicy DEFAULT = new HttpAccessPolicy(true, List.of(), List.of());

  private static final int MISDIRECTED_REQUEST = 421;
  private static final Pattern PORT = Pattern.compile(":\\d*$");
  private static final Pattern BRACKETS = Pattern.compile("^\\[|]$");

  /** Adds the CORS headers. Responds and returns false if the request needs no further handling. */
  boolean admit(HttpExchange exchange) {
    // With TLS, the certificate already protects against DNS rebinding.
    if (!exchange.isEncrypted() && !allowsHost(exchange.authority())) {
      exchange.respond(
          MISDIRECTED_REQUEST,
          "the Host header is not allowed: add the host to --host-whitelist, or use TLS\n");
      return false;
    }
    if (origins.isEmpty()) {
      return true;
    }
    String origin = exchange.header("origin").orElse("");
    exchange.addResponseHeader("vary", "origin");
    if (origins.contains(origin)) {
      exchange.addResponseHeader("access-control-allow-origin", origin);
      exchange.addResponseHeader("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE");
      exchange.addResponseHeader(
          "access-control-allow-headers", "accept, content-type, authorization");
    }
    if (exchange.method().equals("OPTIONS")) {
      exchange.respond(200, "");
      return false;
    }
    return true;
  }

  /** Returns whether a page from this origin may use the gateway. */
  public boolean allowsOrigin(String origin) {
    return origins.contains(origin);
  }

  private boolean allowsHost(String authority) {
    String host = BRACKETS.matcher(PORT.matcher(authority).replaceFirst("")).replaceAll("");
    return hosts.isEmpty()
        || hosts.contains(ANY)
        || hosts.stream().anyMatch(host::equalsIgnoreCase);
  }
}
