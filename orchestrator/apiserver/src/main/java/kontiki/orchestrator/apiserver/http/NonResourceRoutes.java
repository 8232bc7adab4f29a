package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import kontiki.base.Release;
import kontiki.base.metrics.HealthCheckMetrics;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.base.zpages.ZPages;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.health.ApiServerHealthChecks;
import kontiki.orchestrator.apiserver.health.ServerVersion;
import kontiki.pki.transport.Headers;

/** Serves non-resource paths: health, version, metrics and discovery. Thread-safe. */
public final class NonResourceRoutes implements RequestDispatcher.PathRoute {
  private static final String PLAIN_TEXT = "text/plain; charset=utf-8";
  private static final Headers VERSION_HEADERS =
      Headers.of(
          "content-type", "application/json", Release.VERSION_HEADER, Release.current().version());

  private final ApiServerHealthChecks health;
  private final MetricsRegistry metrics;
  private final ZPages zPages;
  private final RequestDispatcher.PathRoute discovery;
  private final RequestDispatcher.PathRoute openApi;
  private final RequestDispatcher.PathRoute tokens;

  /**
   * @param tokens serves the OIDC discovery documents for verifying service account tokens
   */
  public NonResourceRoutes(
      ApiServerHealthChecks health,
      MetricsRegistry metrics,
      ZPages zPages,
      RequestDispatcher.PathRoute discovery,
      RequestDispatcher.PathRoute openApi,
      RequestDispatcher.PathRoute tokens) {
    this.health = health;
    this.metrics = metrics;
    this.zPages = zPages;
    this.discovery = discovery;
    this.openApi = openApi;
    this.tokens = tokens;
  }

  @Override
  public boolean serve(ApiRequest request) throws IOException, InterruptedException {
    return serve(request, request.info().path());
  }

  /** Responds as if the request were for this path. Returns false if there is no such path. */
  public boolean serve(ApiRequest request, String path) throws IOException, InterruptedException {
    String first = path.substring(1).split("/", 2)[0];
    return switch (first) {
      case "livez", "readyz", "healthz" -> serveHealth(request, path, first);
      case "version" -> {
        request.respond(200, VERSION_HEADERS, Json.writeIndented(ServerVersion.document()));
        yield true;
      }
      case "metrics" -> serveMetrics(request, path);
      case "openapi" -> openApi.serve(request);
      case ".well-known", "openid" -> tokens.serve(request);
      case "api", "apis" -> discovery.serve(request);
      case "statusz", "flagz" -> serveZPage(request, path);
      case "" -> serveRoot(request);
      default -> false;
    };
  }

  private boolean serveMetrics(ApiRequest request, String path) {
    MetricsRegistry page = path.equals(HealthCheckMetrics.PATH) ? health.metrics() : metrics;
    request.respond(
        200, MetricsRegistry.CONTENT_TYPE, page.text().getBytes(StandardCharsets.UTF_8));
    return true;
  }

  private boolean serveZPage(ApiRequest request, String path) {
    Optional<ZPages.Response> page = zPages.respond(path, request.header("accept"));
    page.ifPresent(found -> request.respond(found.status(), found.contentType(), found.body()));
    return page.isPresent();
  }

  private static boolean serveRoot(ApiRequest request) {
    JsonArray paths =
        JsonArray.of(
            "/api",
            "/apis",
            "/flagz",
            "/healthz",
            "/livez",
            "/metrics",
            HealthCheckMetrics.PATH,
            "/openapi/v2",
            "/openapi/v3",
            "/readyz",
            "/statusz",
            "/version");
    request.respond(200, "application/json", Json.writeIndented(JsonObject.of("paths", paths)));
    return true;
  }

  private boolean serveHealth(ApiRequest request, String path, String endpoint) {
    String only =
        path.length() > endpoint.length() + 2 ? path.substring(endpoint.length() + 2) : "";
    ApiServerHealthChecks.Report report =
        health.report(
            endpoint,
            only,
            Set.copyOf(request.query().all("exclude")),
            request.query().has("verbose"));
    if (report == null) {
      return false;
    }
    Headers headers = Headers.of("content-type", PLAIN_TEXT, "x-content-type-options", "nosniff");
    request.respond(
        report.ok() ? 200 : 500, headers, report.text().getBytes(StandardCharsets.UTF_8));
    return true;
  }
}
