package kontiki.orchestrator.dashboard.server;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks each request, and passes it to its route. Every local user and every web page can reach a
 * loopback port, so nothing but static files is served without the session's secret. Thread-safe.
 */
public final class RequestHandler implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

  /** Any port is accepted, because an SSH tunnel may listen on another one. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:[0-9]{1,5})?");

  private static final String API = "/api/";
  private static final String SUBPROTOCOL = "dashboard";
  private static final int MAX_BODY_BYTES = 3 << 20;
  private static final int MAX_CODE_BYTES = 1 << 10;
  private static final int MAX_SOCKETS = 32;

  /** Finds a cluster's route. An empty context means the one in which the page starts. */
  public interface RouteFinder {
    Optional<Route> find(String context, String name);
  }

  private final StaticFiles files = new StaticFiles();
  private final Semaphore sockets = new Semaphore(MAX_SOCKETS);
  private final Sessions sessions;
  private final RouteFinder routes;
  private final boolean readOnly;

  public RequestHandler(Sessions sessions, RouteFinder routes, boolean readOnly)
      throws IOException {
    this.sessions = sessions;
    this.routes = routes;
    this.readOnly = readOnly;
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException, InterruptedException {
    exchange.addResponseHeader("content-security-policy", files.policy());
    exchange.addResponseHeader("cross-origin-opener-policy", "same-origin");
    exchange.addResponseHeader("cross-origin-resource-policy", "same-origin");
    exchange.addResponseHeader("x-content-type-options", "nosniff");
    exchange.addResponseHeader("cache-control", "no-store");
    try {
      checkHostAndOrigin(exchange);
      if (!exchange.path().startsWith(API)) {
        requireMethod(exchange, "GET");
        files.serve(exchange);
      } else if (exchange.path().equals(API + "session")) {
        startSession(exchange);
      } else {
        checkSecret(exchange);
        dispatch(exchange, route(exchange));
      }
    } catch (RuntimeException e) {
      respond(exchange, Failure.status(e), Failure.of(e));
    }
  }

  /** A wrong Host means DNS rebinding. Browsers send an Origin with each POST and WebSocket. */
  private static void checkHostAndOrigin(HttpExchange exchange) {
    if (!LOOPBACK.matcher(exchange.authority()).matches()) {
      throw new ApiException(403, "WrongHost", "open the dashboard at 127.0.0.1 or localhost");
    }
    String own = "http://" + exchange.authority();
    if (!exchange.headers().all("origin").stream().allMatch(own::equals)) {
      throw new ApiException(403, "WrongOrigin", "other web pages cannot use the dashboard");
    }
  }

  private void startSession(HttpExchange exchange) throws IOException {
    requireMethod(exchange, "POST");
    String secret =
        sessions
            .redeem(body(exchange, MAX_CODE_BYTES).string("code", ""))
            .orElseThrow(() -> noSession("the link is wrong, was already used or has expired"));
    respond(exchange, 200, Map.of("secret", secret));
  }

  /** A browser cannot set headers on a WebSocket, so there the secret is a subprotocol. */
  private void checkSecret(HttpExchange exchange) {
    Stream<String> offered =
        Stream.concat(
            after("Bearer ", exchange.headers().all("authorization")),
            after("secret.", WebSocketConnection.offered(exchange.headers())));
    if (offered.limit(1).noneMatch(sessions::accepts)) {
      throw noSession("this browser has no session");
    }
  }

  private Route route(HttpExchange exchange) {
    String context = new Parameters(exchange.query()).text("context");
    Route route =
        routes
            .find(context, exchange.path().substring(API.length()))
            .orElseThrow(
                () -> new ApiException(404, "NotFound", "the dashboard has no such route"));
    if (readOnly && route.writes()) {
      throw new ApiException(403, "ReadOnly", "the dashboard was started with --read-only");
    }
    return route;
  }

  private void dispatch(HttpExchange exchange, Route route)
      throws IOException, InterruptedException {
    requireMethod(exchange, route instanceof Route.Action ? "POST" : "GET");
    Parameters parameters = new Parameters(exchange.query());
    switch (route) {
      case Route.Query query -> respond(exchange, 200, query.handler().apply(parameters));
      case Route.Action action ->
          respond(exchange, 200, action.handler().apply(body(exchange, MAX_BODY_BYTES)));
      case Route.Socket socket -> serveSocket(exchange, socket.handler(), parameters);
    }
  }

  private void serveSocket(
      HttpExchange exchange, Route.SocketHandler handler, Parameters parameters)
      throws InterruptedException {
    if (!WebSocketConnection.offered(exchange.headers()).contains(SUBPROTOCOL)) {
      throw new IllegalArgumentException("this route is a WebSocket");
    }
    try (WebSocketConnection page =
        new WebSocketConnection(
            exchange.upgrade(WebSocketConnection.accept(exchange.headers(), SUBPROTOCOL)))) {
      try {
        serveWithinLimit(handler, parameters, page);
      } catch (RuntimeException e) {
        Failure failure = Failure.of(e);
        page.sendText(
            ResponseJson.write(
                Map.of("type", "error", "reason", failure.reason(), "message", failure.message())));
      }
    } catch (IOException e) {
      LOG.debug("a dashboard WebSocket closed cause={}", e.toString());
    }
  }

  private void serveWithinLimit(
      Route.SocketHandler handler, Parameters parameters, WebSocketConnection page)
      throws IOException, InterruptedException {
    if (!sockets.tryAcquire()) {
      throw new ApiException(
          429,
          "TooManyRequests",
          MAX_SOCKETS + " logs and terminals are open: close one and try again");
    }
    try {
      handler.serve(parameters, page);
    } finally {
      sockets.release();
    }
  }

  private static JsonObject body(HttpExchange exchange, int maxBytes) throws IOException {
    byte[] bytes = exchange.body().readNBytes(maxBytes + 1);
    if (bytes.length > maxBytes) {
      throw new ApiException(
          413, "RequestEntityTooLarge", "the request is larger than " + maxBytes + " bytes");
    }
    try {
      Object body =
          Json.parse(
              bytes,
              JsonLimits.REQUEST,
              field -> {
                throw new IllegalArgumentException("the request repeats the field " + field);
              });
      if (body instanceof JsonObject object) {
        return object;
      }
      throw new IllegalArgumentException("the request is not a JSON object");
    } catch (TreeSyntaxException e) {
      throw new IllegalArgumentException("the request is not a JSON object", e);
    }
  }

  private static void requireMethod(HttpExchange exchange, String method) {
    if (!exchange.method().equals(method)) {
      throw new ApiException(405, "MethodNotAllowed", "this path takes " + method);
    }
  }

  private static Stream<String> after(String prefix, List<String> values) {
    return values.stream()
        .filter(value -> value.startsWith(prefix))
        .map(value -> value.substring(prefix.length()));
  }

  private static ApiException noSession(String cause) {
    return new ApiException(
        401, "NoSession", cause + ": press Enter where 'kontiki dashboard' runs for a new link");
  }

  private static void respond(HttpExchange exchange, int status, Object body) {
    exchange.respond(
        status, Headers.of("content-type", "application/json"), ResponseJson.write(body));
  }
}
