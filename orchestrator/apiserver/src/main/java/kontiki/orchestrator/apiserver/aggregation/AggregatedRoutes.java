package kontiki.orchestrator.apiserver.aggregation;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.Dispatcher;
import kontiki.orchestrator.apiserver.outbound.Target;
import kontiki.orchestrator.apiserver.proxying.Passage;
import kontiki.orchestrator.apiserver.proxying.PassedHeaders;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.UpgradedConnection;

/**
 * Proxies requests for aggregated API groups on behalf of the user and streams the responses back.
 * A watch stays open until either side closes it. Thread-safe.
 */
public final class AggregatedRoutes implements Dispatcher.PathRoute {
  private final AggregationLoop aggregation;
  private final FrontProxy proxy;

  public AggregatedRoutes(AggregationLoop aggregation, FrontProxy proxy) {
    this.aggregation = aggregation;
    this.proxy = proxy;
  }

  @Override
  public boolean serve(ApiRequest request) throws IOException, InterruptedException {
    String[] parts = request.info().path().split("/", 5);
    if (parts.length < 4 || !parts[1].equals("apis")) {
      return false;
    }
    GroupVersion version = new GroupVersion(parts[2], parts[3]);
    if (aggregation.isUnasked(version)) {
      throw Failures.unavailable(
          "service unavailable: the API server has just started and has not checked this APIService"
              + " yet");
    }
    Backend backend = aggregation.backend(version);
    if (backend == null) {
      return false;
    }
    if (!backend.condition().available()) {
      throw Failures.unavailable("service unavailable: " + backend.condition().message());
    }
    if (Passage.isUpgrade(request)) {
      upgrade(request, backend.target());
    } else {
      pass(request, backend.target());
    }
    return true;
  }

  private void pass(ApiRequest request, Target target) throws IOException, InterruptedException {
    HttpResponse<InputStream> answer;
    try {
      answer = proxy.send(target, outgoing(request, target));
    } catch (IOException | IllegalArgumentException e) {
      throw unreached(e);
    }
    try (InputStream body = answer.body()) {
      Headers headers = PassedHeaders.answer(answer.headers().map()).build();
      if (answer.statusCode() / 100 == 3 && headers.contains("location")) {
        throw Passage.refusedRedirect();
      }
      Passage.answer(request, answer.statusCode(), headers, body);
    }
  }

  private void upgrade(ApiRequest request, Target target) throws IOException, InterruptedException {
    UpgradedConnection connection;
    try {
      connection = proxy.upgrade(target, outgoing(request, target), request.header("upgrade"));
    } catch (IOException | IllegalArgumentException e) {
      throw unreached(e);
    }
    try (connection) {
      Passage.join(request, connection);
    }
  }

  private static StatusException unreached(Exception cause) {
    return Failures.unavailable("error trying to reach service: " + cause.getMessage());
  }

  private HttpRequest outgoing(ApiRequest request, Target target) throws IOException {
    HttpExchange exchange = request.exchange();
    String query = exchange.rawQuery();
    String path = exchange.rawPath() + (query.isEmpty() ? "" : "?" + query);
    HttpRequest.Builder outgoing = proxy.request(target, path, request.user());
    PassedHeaders.request(request, outgoing::header);
    return outgoing
        .header("audit-id", request.id())
        .method(request.method(), Passage.body(request))
        .build();
  }
}
