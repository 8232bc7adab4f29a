package kontiki.orchestrator.apiserver.proxying;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import kontiki.orchestrator.apiserver.authentication.WebSocketBearerToken;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.pki.transport.Headers;

/**
 * Selects the headers that are forwarded through this server. Hop-by-hop headers are dropped, as
 * are the client's authentication and impersonation headers: those are handled here, and only this
 * server may assert an identity to a backend.
 */
public final class ProxyHeaderFilter {
  /** The prefix of headers that only a front proxy may send. */
  public static final String FRONT_PROXY_PREFIX = "x-remote-";

  private static final String PROTOCOLS = "sec-websocket-protocol";
  private static final String IMPERSONATION_PREFIX = "impersonate-";

  private static final Set<String> HOP_BY_HOP =
      Set.of(
          "audit-id",
          "connection",
          "expect",
          "http2-settings",
          "keep-alive",
          "proxy-connection",
          "te",
          "trailer",
          "transfer-encoding",
          "upgrade");

  /** Headers that the outgoing request sets itself. */
  private static final Set<String> PER_REQUEST =
      Set.of("authorization", "content-length", "host", "proxy-authorization");

  private ProxyHeaderFilter() {}

  /** Passes the request headers that the backend may see to {@code to}. */
  public static void copyRequestHeaders(ApiRequest request, BiConsumer<String, String> to) {
    Headers headers = request.exchange().headers();
    Set<String> connectionHeaders = namedByConnection(headers.all("connection"));
    headers.forEach((name, value) -> {
      String key = name.toLowerCase(Locale.ROOT);
      if (isForwarded(key, connectionHeaders)
          && !PER_REQUEST.contains(key)
          && !key.startsWith(IMPERSONATION_PREFIX)
          && !key.startsWith(FRONT_PROXY_PREFIX)) {
        to.accept(key, key.equals(PROTOCOLS) ? WebSocketBearerToken.stripToken(value) : value);
      }
    });
  }

  /** Returns the backend's response headers that the client may see. */
  public static Headers.Builder responseHeaders(Map<String, List<String>> given) {
    Set<String> connectionHeaders = namedByConnection(given.getOrDefault("connection", List.of()));
    Headers.Builder forwarded = Headers.builder();
    given.forEach((name, values) -> {
      if (isForwarded(name.toLowerCase(Locale.ROOT), connectionHeaders)) {
        values.forEach(value -> forwarded.add(name, value));
      }
    });
    return forwarded;
  }

  /** Returns the headers of a raw backend response that the client may see. */
  public static Headers.Builder responseHeaders(Headers given) {
    Set<String> connectionHeaders = namedByConnection(given.all("connection"));
    Headers.Builder forwarded = Headers.builder();
    given.forEach((name, value) -> {
      if (isForwarded(name.toLowerCase(Locale.ROOT), connectionHeaders)) {
        forwarded.add(name, value);
      }
    });
    return forwarded;
  }

  /** Returns the headers that the peer declares hop-by-hop (RFC 9110, 7.6.1). */
  private static Set<String> namedByConnection(List<String> lines) {
    Set<String> names = new HashSet<>();
    for (String line : lines) {
      Arrays.stream(line.split(","))
          .map(name -> name.strip().toLowerCase(Locale.ROOT))
          .forEach(names::add);
    }
    return names;
  }

  private static boolean isForwarded(String name, Set<String> namedByConnection) {
    return !name.startsWith(":") && !HOP_BY_HOP.contains(name) && !namedByConnection.contains(name);
  }
}
