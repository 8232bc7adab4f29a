package kontiki.orchestrator.apiserver.connect;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.QueryParameters;
import kontiki.orchestrator.apiserver.http.SubresourceHandlers;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.proxying.StreamCopier;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.jspecify.annotations.Nullable;

/** Serves {@code pods/log} by streaming the log from the kubelet. */
record PodLogRoute(ResourceRegistry registry, KubeletConnector kubelets)
    implements SubresourceHandlers.Handler {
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

  @Override
  public void serve(ApiRequest request, ResourceCall call, @Nullable Subresource subresource)
      throws IOException, InterruptedException {
    request.requireVerb("get");
    validateOptions(request.query(), call.name());
    JsonObject pod = registry.reader().get(call.ofSubresource(""), "").tree();
    String container =
        PodSubresourceTargetResolver.resolveContainer(request.query().get("container"), pod);
    if (pod.stringAt("spec", "nodeName") == null) {
      request.respond(204, "text/plain", new byte[0]);
      return;
    }
    String path = "/containerLogs/" + call.namespace() + "/" + call.name() + "/" + container;
    String node = PodSubresourceTargetResolver.nodeName(pod);
    URI address = kubelets.address(node, path + options(request.query()));
    HttpResponse<InputStream> response =
        send(node, HttpRequest.newBuilder(address).header("X-Request-Id", request.id()).build());
    try (InputStream log = response.body()) {
      if (response.statusCode() != 200) {
        throw failure(response.statusCode(), log);
      }
      if (WebSocketConnection.isRequested(request.exchange().headers())) {
        WebSocketLogStreamer.send(request, log);
      } else {
        StreamCopier.copyResponse(request, 200, Headers.of("content-type", "text/plain"), log);
      }
    }
  }

  private static void validateOptions(QueryParameters query, String pod) {
    List<FieldError> errors = new ArrayList<>();
    Long tailLines = query.number("tailLines");
    if (tailLines != null && tailLines < 0) {
      errors.add(FieldError.invalid("tailLines", tailLines, "must be greater than or equal to 0"));
    }
    for (String key : List.of("limitBytes", "sinceSeconds")) {
      Long value = query.number(key);
      if (value != null && value < 1) {
        errors.add(FieldError.invalid(key, value, "must be greater than 0"));
      }
    }
    if (!query.get("sinceSeconds").isEmpty() && !query.get("sinceTime").isEmpty()) {
      errors.add(
          FieldError.forbidden(
              "", "at most one of `sinceTime` or `sinceSeconds` may be specified"));
    }
    if (!errors.isEmpty()) {
      throw ApiErrors.invalid("", "PodLogOptions", pod, errors);
    }
  }

  private HttpResponse<InputStream> send(String node, HttpRequest request)
      throws InterruptedException {
    try {
      return kubelets.client(node).send(request);
    } catch (IOException e) {
      throw ApiErrors.internal("Get \"" + request.uri() + "\": " + e.getMessage());
    }
  }

  private static StatusException failure(int code, InputStream body) throws IOException {
    String text = new String(body.readNBytes(ERROR_MAX_BYTES), StandardCharsets.UTF_8).strip();
    return switch (code) {
      case 400 -> ApiErrors.badRequest(text);
      case 404 -> new StatusException(404, "NotFound", text);
      default -> ApiErrors.internal("the kubelet returned status " + code + ": " + text);
    };
  }

  private static String options(QueryParameters query) {
    QueryStringBuilder options = new QueryStringBuilder();
    for (String key : OPTIONS) {
      if (query.has(key)) {
        options.add(key, query.get(key));
      }
    }
    return options.toString();
  }
}
