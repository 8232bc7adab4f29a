package kontiki.orchestrator.apiserver.authentication;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.streams.WebSocketConnection;

/**
 * Extracts a bearer token from the WebSocket subprotocol {@code
 * base64url.bearer.authorization.k8s.io.TOKEN}. Browsers use it because they cannot set headers on
 * a WebSocket.
 */
public final class WebSocketBearerToken {
  private static final String PREFIX = "base64url.bearer.authorization.k8s.io.";

  private WebSocketBearerToken() {}

  /**
   * Returns the token, or empty if there is none.
   *
   * @throws kontiki.orchestrator.apiserver.status.StatusException 401 if there are several tokens,
   *     the token is malformed, or the client offers no other subprotocol for the response
   */
  static Optional<String> of(Headers request) {
    List<String> tokens =
        WebSocketConnection.offered(request).stream()
            .filter(protocol -> protocol.startsWith(PREFIX))
            .toList();
    if (tokens.isEmpty()) {
      return Optional.empty();
    }
    if (tokens.size() > 1 || otherProtocols(request).isEmpty()) {
      throw ApiErrors.unauthorized();
    }
    try {
      byte[] token = Base64.getUrlDecoder().decode(tokens.getFirst().substring(PREFIX.length()));
      return Optional.of(new String(token, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      throw ApiErrors.unauthorized();
    }
  }

  /** Returns the other offered subprotocols. The response may select only one of these. */
  public static List<String> otherProtocols(Headers request) {
    return WebSocketConnection.offered(request).stream()
        .filter(protocol -> !protocol.startsWith(PREFIX))
        .toList();
  }

  /** Removes the token from a {@code sec-websocket-protocol} header so that it can be forwarded. */
  public static String stripToken(String protocols) {
    return Arrays.stream(protocols.split(","))
        .map(String::strip)
        .filter(protocol -> !protocol.startsWith(PREFIX))
        .collect(Collectors.joining(", "));
  }
}
