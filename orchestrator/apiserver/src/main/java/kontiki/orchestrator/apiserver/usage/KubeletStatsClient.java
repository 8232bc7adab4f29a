package kontiki.orchestrator.apiserver.usage;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;

/** Reads JSON from kubelets, with limits on time, size and concurrency. Thread-safe. */
final class KubeletStatsClient {
  private static final int MAX_CONCURRENT_SCRAPES = 64;
  private static final int MAX_RESPONSE_BYTES = 8 << 20;
  private static final JsonLimits LIMITS = new JsonLimits(32, MAX_RESPONSE_BYTES, 1_000_000);

  private final KubeletConnector kubelets;
  private final Duration timeout;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT_SCRAPES);

  KubeletStatsClient(KubeletConnector kubelets, Duration timeout) {
    this.timeout = timeout;
    this.kubelets = kubelets;
  }

  JsonObject get(String node, String pathAndQuery) throws IOException, InterruptedException {
    return call("GET", node, pathAndQuery);
  }

  JsonObject post(String node, String pathAndQuery) throws IOException, InterruptedException {
    return call("POST", node, pathAndQuery);
  }

  private JsonObject call(String method, String node, String pathAndQuery)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(kubelets.address(node, pathAndQuery))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .header("accept", "application/json")
            .build();
    permits.acquire();
    try {
      HttpResponse<byte[]> response = send(node, request);
      if (response.statusCode() != 200) {
        throw new IOException("the kubelet returned status " + response.statusCode());
      }
      return Json.parseObject(response.body(), LIMITS);
    } finally {
      permits.release();
    }
  }

  private HttpResponse<byte[]> send(String node, HttpRequest request)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<byte[]>> response =
        kubelets
            .client(node)
            .sendAsync(
                request,
                HttpResponse.BodyHandlers.limiting(
                    HttpResponse.BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES));
    try {
      return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new IOException("no response within " + timeout.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failed ? failed : new IOException(e.getCause());
    } finally {
      // Aborts the request. Has no effect if the response has arrived.
      response.cancel(true);
    }
  }
}
