package kontiki.orchestrator.apiserver.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.logs.LogItem;
import kontiki.pki.transport.HttpsClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the requests of one search or purge to kubelets, a bounded number at a time. Thread-safe.
 */
final class KubeletLogClient {
  private static final Logger LOG = LoggerFactory.getLogger(KubeletLogClient.class);
  private static final int MAX_CONCURRENT_REQUESTS = 64;
  private static final int MAX_ERROR_BYTES = 512;

  private final HttpsClient client;
  private final BiFunction<String, String, URI> addresses;
  private final String requestId;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT_REQUESTS);

  /** A kubelet responded with an error status. */
  private static final class RejectedException extends IOException {
    private static final long serialVersionUID = 1;
    private final int status;

    RejectedException(int status, String text) {
      super("the kubelet returned status " + status + ": " + text);
      this.status = status;
    }
  }

  /**
   * @param addresses returns the URL for a node and a path
   */
  KubeletLogClient(
      HttpsClient client, BiFunction<String, String, URI> addresses, String requestId) {
    this.client = client;
    this.addresses = addresses;
    this.requestId = requestId;
  }

  /** Returns the body of a successful response, whose headers must arrive within the timeout. */
  InputStream post(String node, String path, byte[] body, Duration timeout)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> response;
    permits.acquire();
    try {
      response =
          client.send(
              HttpRequest.newBuilder(addresses.apply(node, path))
                  .header("content-type", "application/json")
                  .header("x-request-id", requestId)
                  .timeout(timeout)
                  .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                  .build());
    } catch (StatusException | IllegalArgumentException noAddress) {
      throw new IOException(noAddress.getMessage(), noAddress);
    } finally {
      permits.release();
    }
    if (response.statusCode() == 200) {
      return response.body();
    }
    try (InputStream error = response.body()) {
      throw new RejectedException(
          response.statusCode(), new String(error.readNBytes(MAX_ERROR_BYTES), UTF_8).strip());
    }
  }

  /** Describes a failure for the user, who may not be allowed to see the node's address. */
  LogItem.Warning warning(String node, Throwable failure) {
    LOG.debug("log search failed request={} node={} cause={}", requestId, node, failure.toString());
    if (failure instanceof RejectedException rejected) {
      return rejected.status == 404 || rejected.status == 405
          ? new LogItem.Warning(
              LogItem.Reason.NodeUnsupported, node, "the kubelet does not support log search")
          : unavailable(node, String.valueOf(rejected.getMessage()));
    }
    return unavailable(node, "the kubelet did not respond, or its response was incomplete");
  }

  static LogItem.Warning unavailable(String node, String message) {
    return new LogItem.Warning(LogItem.Reason.NodeUnavailable, node, message);
  }
}
