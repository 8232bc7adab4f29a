package kontiki.orchestrator.apiserver.proxying;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import kontiki.orchestrator.apiserver.authentication.ProtocolToken;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.pki.transport.Headers;

/**
 * Selects the headers that are forwarded through this server. Hop-by-hop headers are dropped, as
 * are the client's authentication and impersonation headers: those are handled here, and only this
 * server may assert an identity to a backend.
 */
public final class PassedHeaders {
  /** The prefix of headers that only a front proxy may send. */
  public static final String FRONT_PROXY_PREFIX = "x-remote-";

  private static final String PROTOCOLS = "sec-websocket-protocol";
  private static final String IMPERSONATION_PREFIX = "impersonate-";

  private static final Set<String> OF_ONE_CONNECTION =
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
  private static final Set<String> OF_ONE_REQUEST =
      Set.of("authorization", "content-length", "host", "proxy-authorization");

  private PassedHeaders() {}

  /** Passes the request headers that the backend may see to {@code to}. */
  public static void request(ApiRequest request, BiConsumer<String, String> to) {
    Headers headers = request.exchange().headers();
    Set<String> named = namedByConnection(headers.all("connection"));
    headers.forEach((name, value) -> {
      String key = name.toLowerCase(Locale.ROOT);
      if (isPassed(key, named)
          && !OF_ONE_REQUEST.contains(key)
          && !key.startsWith(IMPERSONATION_PREFIX)
          && !key.startsWith(FRONT_PROXY_PREFIX)) {
        to.accept(key, key.equals(PROTOCOLS) ? ProtocolToken.without(value) : value);
      }
    });
  }

  /** Returns the backend's response headers that the client may see. */
  public static Headers.Builder answer(Map<String, List<String>> given) {
    Set<String> named = namedByConnection(given.getOrDefault("connection", List.of()));
    Headers.Builder passed = Headers.builder();
    given.forEach((name, values) -> {
      if (isPassed(name.toLowerCase(Locale.ROOT), named)) {
        values.forEach(value -> passed.add(name, value));
      }
    });
    return passed;
  }

  /** Returns the headers of a raw backend response that the client may see. */
  public static Headers.Builder answer(Headers given) {
    Set<String> named = namedByConnection(given.all("connection"));
    Headers.Builder passed = Headers.builder();
    given.forEach((name, value) -> {
      if (isPassed(name.toLowerCase(Locale.ROOT), named)) {
        passed.add(name, value);
      }
    });
    return passed;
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

  private static boolean isPassed(String name, Set<String> namedByConnection) {
    return !name.startsWith(":")
        && !OF_ONE_CONNECTION.contains(name)
        && !namedByConnection.contains(name);
  }
}
