package kontiki.integration.controlplane;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.dashboard.Dashboard;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;

/** Starts a dashboard in this JVM, and sends it requests as its page does. */
final class DashboardClient implements AutoCloseable {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final Dashboard dashboard;
  private final String secret;

  DashboardClient(Path kubeconfig) throws IOException {
    this(KubeConfig.load(kubeconfig), false, InstantSource.system());
  }

  DashboardClient(KubeConfig config, boolean readOnly, InstantSource clock) throws IOException {
    this(config, List.of(config.currentContext()), readOnly, clock);
  }

  DashboardClient(KubeConfig config, List<String> contexts, boolean readOnly, InstantSource clock)
      throws IOException {
    dashboard =
        new Dashboard(
            contexts,
            context ->
                new ClusterAccess(
                    config.withCurrentContext(context), config.namespace(), readOnly, clock),
            readOnly,
            clock,
            0);
    secret =
        send(withBody(request("session"), Json.writeText(JsonObject.of("code", newCode()))))
            .string("secret");
  }

  String newCode() {
    return dashboard.newLink().getFragment().substring("code=".length());
  }

  /** Takes a route with its query. */
  DashboardSocket socket(String route) {
    return new DashboardSocket(
        http, URI.create("ws://" + address().getAuthority() + "/api/" + route), secret);
  }

  URI address() {
    return dashboard.address();
  }

  String secret() {
    return secret;
  }

  /**
   * Takes a route with its query, such as {@code list?resource=pods}. Throws ApiException if it
   * fails.
   */
  JsonObject get(String route) {
    return send(request(route).header("authorization", "Bearer " + secret));
  }

  /** Throws ApiException if the request fails. */
  JsonObject post(String route, JsonObject body) {
    return post(route, Json.writeText(body));
  }

  JsonObject post(String route, String body) {
    return send(withBody(request(route).header("authorization", "Bearer " + secret), body));
  }

  private HttpRequest.Builder request(String route) {
    return HttpRequest.newBuilder(address().resolve("api/" + route));
  }

  private static HttpRequest.Builder withBody(HttpRequest.Builder request, String body) {
    return request.POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private JsonObject send(HttpRequest.Builder request) {
    HttpResponse<String> response =
        http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    JsonObject body = Json.parseObject(response.body());
    if (response.statusCode() != 200) {
      throw new ApiException(
          response.statusCode(), body.string("reason", ""), body.string("message", ""));
    }
    return body;
  }

  @Override
  public void close() {
    http.shutdownNow();
    dashboard.close();
  }
}
