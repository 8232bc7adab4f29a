package kontiki.node.kubelet.server;

import java.io.IOException;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.logs.ContainerLogManager;
import kontiki.node.kubelet.logs.LogSearchService;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.logs.LogWireFormat;
import kontiki.orchestrator.logs.NodeLogRequest;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code search}, {@code purge} and {@code size} in {@code /logsearch/v1}. Thread-safe. */
public record LogSearchHandler(LogSearchService service) {
  private static final Logger LOG = LoggerFactory.getLogger(LogSearchHandler.class);

  void handle(HttpExchange exchange) throws IOException {
    boolean isPurge = exchange.path().equals(NodeLogRequest.PURGE_PATH);
    boolean isSize = exchange.path().equals(NodeLogRequest.SIZE_PATH);
    if (!isPurge && !isSize && !exchange.path().equals(NodeLogRequest.SEARCH_PATH)) {
      throw KubeletServer.notFound(exchange);
    }
    KubeletServer.requirePost(exchange);
    NodeLogRequest request;
    try {
      request = NodeLogRequest.parse(exchange.body().readNBytes(NodeLogRequest.MAX_BYTES));
      if (isPurge || isSize) {
        request.query().requireWholeLogs();
      }
    } catch (IllegalArgumentException invalid) {
      throw new KubeletHttpException(400, String.valueOf(invalid.getMessage()));
    }
    if (isPurge) {
      purge(exchange, request);
    } else if (isSize) {
      KubeletServer.respondJson(exchange, Json.write(service.measure(request)));
    } else {
      search(exchange, request);
    }
  }

  private void search(HttpExchange exchange, NodeLogRequest request) {
    exchange.onClose(Thread.currentThread()::interrupt);
    Headers headers = Headers.of("content-type", LogWireFormat.CONTENT_TYPE);
    try {
      if (!service.search(request, () -> exchange.stream(200, headers))) {
        throw new KubeletHttpException(
            429, "too many log searches are running on this node: stop some, or retry later");
      }
    } catch (IOException disconnected) {
      LOG.debug("event=log-search-client-disconnected error={}", disconnected.toString());
    } catch (InterruptedException disconnected) {
      Thread.currentThread().interrupt();
    }
  }

  private void purge(HttpExchange exchange, NodeLogRequest request) {
    try {
      ContainerLogManager.Purged purged = service.purge(request);
      LOG.info("event=logs-purged files={} bytes={}", purged.files(), purged.bytes());
      KubeletServer.respondJson(exchange, Json.write(purged));
    } catch (CriException | IOException failure) {
      throw new KubeletHttpException(500, String.valueOf(failure.getMessage()));
    }
  }
}
