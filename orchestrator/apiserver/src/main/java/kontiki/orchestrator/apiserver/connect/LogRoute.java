package kontiki.orchestrator.apiserver.connect;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.Query;
import kontiki.orchestrator.apiserver.http.Subresources;
import kontiki.orchestrator.apiserver.outbound.Kubelets;
import kontiki.orchestrator.apiserver.proxying.Passage;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.jspecify.annotations.Nullable;

/** Serves {@code pods/log} by streaming the log from the kubelet. */
final class LogRoute implements Subresources.Handler {
  private static final int ERROR_MAX_BYTES = 4 * 1024;
  private static final List<String> OPTIONS =
      List.of(
          "follow",
          "previous",
          "sinceSeconds",
          "sinceTime",
          "timestamps",
          "tailLines",
          "limitBytes",
          "stream");

  private final ResourceRegistry registry;
  private final Kubelets kubelets;

  LogRoute(ResourceRegistry registry, Kubelets kubelets) {
    this.registry = registry;
    this.kubelets = kubelets;
  }

  @Override
  public void serve(ApiRequest request, Call call, @Nullable Subresource part)
      throws IOException, InterruptedException {
    if (!request.info().verb().equals("get")) {
      throw Failures.methodNotAllowed();
    }
    JsonObject pod = registry.reader().get(call.ofSubresource(""), "").tree();
    String container = Containers.choose(request.query().get("container"), pod);
    String path = "/containerLogs/" + call.namespace() + "/" + call.name() + "/" + container;
    URI address = kubelets.address(Containers.node(pod), path + options(request.query()));
    HttpResponse<InputStream> response =
        send(HttpRequest.newBuilder(address).header("X-Request-Id", request.id()).build());
    try (InputStream log = response.body()) {
      if (response.statusCode() != 200) {
        throw failure(response.statusCode(), log);
      }
      if (WebSocketConnection.isWanted(request.exchange().headers())) {
        LogMessages.send(request, log);
      } else {
        Passage.answer(request, 200, Headers.of("content-type", "text/plain"), log);
      }
    }
  }

  private HttpResponse<InputStream> send(HttpRequest request) throws InterruptedException {
    try {
      return kubelets.client().send(request);
    } catch (IOException e) {
      throw Failures.internal("Get \"" + request.uri() + "\": " + e.getMessage());
    }
  }

  private static StatusException failure(int code, InputStream body) throws IOException {
    String text = new String(body.readNBytes(ERROR_MAX_BYTES), StandardCharsets.UTF_8).strip();
    return switch (code) {
      case 400 -> Failures.badRequest(text);
      case 404 -> new StatusException(404, "NotFound", text, new JsonObject());
      default -> Failures.internal("the kubelet returned status " + code + ": " + text);
    };
  }

  private static String options(Query query) {
    QueryText options = new QueryText();
    for (String key : OPTIONS) {
      if (query.has(key)) {
        options.add(key, query.get(key));
      }
    }
    return options.toString();
  }
}
