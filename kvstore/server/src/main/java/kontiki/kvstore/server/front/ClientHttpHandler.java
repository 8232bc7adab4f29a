package kontiki.kvstore.server.front;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import kontiki.kvstore.server.EtcdVersion;
import kontiki.kvstore.server.front.EtcdHealthChecks.Result;
import kontiki.kvstore.server.gateway.JsonGateway;
import kontiki.kvstore.server.metrics.MemberMetricsExporter;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;

/** Serves the non-gRPC HTTP requests on the client port. Thread-safe. */
public final class ClientHttpHandler implements HttpHandler {
  private static final Headers JSON = Headers.of("content-type", "application/json");
  private static final Headers METRICS =
      Headers.of("content-type", "text/plain; version=0.0.4; charset=utf-8");

  private final EtcdHealthChecks checks;
  private final MemberMetricsExporter metrics;
  private final JsonGateway gateway;
  private final HttpAccessPolicy access;
  private final RaftNode node;

  public ClientHttpHandler(
      RaftNode node,
      BooleanSupplier learner,
      MemberMetricsExporter metrics,
      JsonGateway gateway,
      HttpAccessPolicy access) {
    this.checks = new EtcdHealthChecks(node, learner, metrics.health());
    this.metrics = metrics;
    this.gateway = gateway;
    this.access = access;
    this.node = node;
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException, InterruptedException {
    if (!access.admit(exchange)) {
      return;
    }
    String path = exchange.path();
    if (access.gateway() && (path.startsWith("/v3/") || path.startsWith("/v3beta/"))) {
      gateway.handle(exchange, access::allowsOrigin);
    } else if (path.equals("/debug/vars")) {
      if (requireGet(exchange)) {
        sendJson(exchange, 200, DebugVariables.of(node));
      }
    } else {
      serveMonitoring(exchange);
    }
  }

  /** Returns a handler that serves only health, metrics and version. */
  public HttpHandler withoutGateway() {
    return this::serveMonitoring;
  }

  private void serveMonitoring(HttpExchange exchange) {
    String path = exchange.path();
    List<Result> results = null;
    boolean known =
        switch (path) {
          case "/version", "/health", "/metrics" -> true;
          default -> {
            results = checks.run(path, exchange.query().getOrDefault("exclude", List.of()));
            yield results != null;
          }
        };
    if (!known) {
      exchange.respond(404, "404 page not found\n");
    } else if (requireGet(exchange)) {
      if (results != null) {
        sendCheckResults(exchange, results);
      } else {
        serveFixedPath(exchange, path);
      }
    }
  }

  /** Responds with an error and returns false if the method is not GET or HEAD. */
  private static boolean requireGet(HttpExchange exchange) {
    if (exchange.method().equals("GET") || exchange.method().equals("HEAD")) {
      return true;
    }
    byte[] text = "Method Not Allowed\n".getBytes(StandardCharsets.UTF_8);
    exchange.respond(405, Headers.of("allow", "GET", "content-type", "text/plain"), text);
    return false;
  }

  private void serveFixedPath(HttpExchange exchange, String path) {
    switch (path) {
      case "/version" -> sendJson(exchange, 200, version());
      case "/health" -> serveHealth(exchange);
      default -> exchange.respond(200, METRICS, metrics.text().getBytes(StandardCharsets.UTF_8));
    }
  }

  private static void sendCheckResults(HttpExchange exchange, List<Result> results) {
    String lines = results.stream().map(Result::line).collect(Collectors.joining());
    if (!results.stream().allMatch(Result::ok)) {
      exchange.respond(503, lines + "\n");
    } else {
      exchange.respond(200, (exchange.query().containsKey("verbose") ? lines : "") + "ok\n");
    }
  }

  private void serveHealth(HttpExchange exchange) {
    String reason =
        checks.health(
            exchange.query("serializable").orElse("").equals("true"),
            exchange.query().getOrDefault("exclude", List.of()));
    metrics.health().recordHealth(reason.isEmpty());
    JsonObject body = new JsonObject();
    body.addProperty("health", Boolean.toString(reason.isEmpty()));
    body.addProperty("reason", reason);
    sendJson(exchange, reason.isEmpty() ? 200 : 503, body);
  }

  private static JsonObject version() {
    JsonObject version = new JsonObject();
    version.addProperty("etcdserver", EtcdVersion.SERVER);
    version.addProperty("etcdcluster", EtcdVersion.CLUSTER);
    version.addProperty("storage", EtcdVersion.STORAGE);
    return version;
  }

  private static void sendJson(HttpExchange exchange, int status, JsonObject body) {
    exchange.respond(status, JSON, body.toString().getBytes(StandardCharsets.UTF_8));
  }
}
