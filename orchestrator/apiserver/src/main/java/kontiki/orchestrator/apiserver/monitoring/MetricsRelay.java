package kontiki.orchestrator.apiserver.monitoring;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.ResponseBody;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a component's metrics to the caller, within a time and a size limit. Passes on none of
 * the caller's credentials or parameters, and none of the component's headers or redirects. A
 * response that is cut short is aborted, so that it does not look complete. Thread-safe.
 */
final class MetricsRelay {
  static final Duration TIMEOUT = Duration.ofSeconds(60);
  static final long MAX_RESPONSE_BYTES = 256L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(MetricsRelay.class);
  private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";
  private static final String GZIP = "gzip";
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int MAX_ERROR_BYTES = 512;

  private MetricsRelay() {}

  /**
   * A request to a component.
   *
   * @param isExpectedServer checks the server's certificate, which the client has verified
   */
  record Upstream(
      HttpsClient client,
      HttpRequest.Builder request,
      Predicate<X509Certificate> isExpectedServer) {
    Upstream(HttpsClient client, HttpRequest.Builder request) {
      this(client, request, _ -> true);
    }
  }

  static void relay(ApiRequest request, Upstream upstream)
      throws IOException, InterruptedException {
    upstream.request().header("accept", TEXT_FORMAT);
    if (request.header("accept-encoding").contains(GZIP)) {
      upstream.request().header("accept-encoding", GZIP);
    }
    HttpRequest sent = upstream.request().build();
    CompletableFuture<HttpResponse<InputStream>> pending =
        upstream.client().sendAsync(sent, HttpResponse.BodyHandlers.ofInputStream());
    // Completes when the relay is done, the caller disconnects or the time is up.
    CompletableFuture<@Nullable Void> finished = new CompletableFuture<>();
    var _ =
        finished
            .orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
            .whenComplete((_, _) -> cancel(pending));
    request.exchange().onClose(() -> finished.complete(null));
    try {
      HttpResponse<InputStream> response = pending.get();
      check(response, upstream);
      copy(response, request, finished);
    } catch (ExecutionException | CancellationException | IOException e) {
      String cause =
          finished.isCompletedExceptionally()
              ? "no complete response within " + TIMEOUT.toSeconds() + " s"
              : String.valueOf(e instanceof ExecutionException ? e.getCause() : e);
      LOG.debug("failed to relay metrics url={} cause={}", sent.uri(), cause);
      if (!request.exchange().responseBegun()) {
        throw ApiErrors.unavailable("cannot get " + sent.uri() + ": " + cause);
      }
      request.exchange().abort();
    } finally {
      finished.complete(null);
    }
  }

  private static void cancel(CompletableFuture<HttpResponse<InputStream>> pending) {
    pending.cancel(true);
    var _ =
        pending.thenAccept(response -> {
          try {
            response.body().close();
          } catch (IOException e) {
            LOG.debug("failed to close a metrics response cause={}", e.toString());
          }
        });
  }

  private static void check(HttpResponse<InputStream> response, Upstream upstream)
      throws IOException {
    var server = (X509Certificate) response.sslSession().orElseThrow().getPeerCertificates()[0];
    if (!upstream.isExpectedServer().test(server)) {
      throw ApiErrors.badGateway(
          response.uri()
              + " has the certificate of another node, "
              + server.getSubjectX500Principal()
              + ": check the addresses in the Node's status");
    }
    if (response.statusCode() != 200) {
      String text =
          new String(response.body().readNBytes(MAX_ERROR_BYTES), StandardCharsets.US_ASCII);
      throw ApiErrors.badGateway(
          "%s returned status %d: %s"
              .formatted(
                  response.uri(),
                  response.statusCode(),
                  text.replaceAll("[^\\p{Graph}]+", " ").strip()));
    }
  }

  private static void copy(
      HttpResponse<InputStream> response, ApiRequest request, CompletableFuture<?> finished)
      throws IOException {
    Headers headers = Headers.of("content-type", TEXT_FORMAT, "x-content-type-options", "nosniff");
    if (response.headers().firstValue("content-encoding").orElse("").equals(GZIP)) {
      headers = headers.with("content-encoding", GZIP);
    }
    ResponseBody out = request.stream(200, headers);
    byte[] buffer = new byte[BUFFER_BYTES];
    long total = 0;
    for (int count; (count = response.body().read(buffer)) >= 0; ) {
      total += count;
      if (total > MAX_RESPONSE_BYTES) {
        LOG.warn("metrics exceed {} MiB url={}", MAX_RESPONSE_BYTES >> 20, response.uri());
        throw new IOException("the response is too large");
      }
      out.write(buffer, 0, count);
    }
    if (finished.isDone()) {
      throw new IOException("the request was canceled");
    }
    out.close();
  }
}
