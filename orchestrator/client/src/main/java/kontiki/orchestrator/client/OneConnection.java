package kontiki.orchestrator.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Makes concurrent requests to a server share one connection. Java's HTTP client opens a connection
 * per request until the first is established, so a thousand informers that reconnect together would
 * cause a thousand TLS handshakes. This gate lets one request go first, and the others wait for its
 * response. Thread-safe.
 */
final class OneConnection {
  /**
   * The time allowed for connecting. After it, other requests stop waiting for a slow first
   * response.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /**
   * Completes with the first response, or fails with the connection error. Null before the first
   * request.
   */
  private @Nullable CompletableFuture<Void> opening;

  /** A request that blocks until the response headers arrive. */
  @FunctionalInterface
  interface Call<T> {
    T send() throws IOException, InterruptedException;
  }

  <T> T send(Call<T> call) throws IOException, InterruptedException {
    CompletableFuture<Void> own = new CompletableFuture<>();
    CompletableFuture<Void> first = firstOr(own);
    if (first != own) {
      await(first);
    }
    boolean isAnswered = false;
    try {
      T answer = call.send();
      isAnswered = true;
      return answer;
    } catch (IOException failure) {
      if (isUnsent(failure)) {
        own.completeExceptionally(failure);
      }
      throw failure;
    } finally {
      if (!isAnswered) {
        forget(first);
      }
      own.complete(null);
    }
  }

  /** The connection may have closed, so let the next request go first again. */
  private synchronized void forget(CompletableFuture<Void> seen) {
    if (opening == seen) {
      opening = null;
    }
  }

  private synchronized CompletableFuture<Void> firstOr(CompletableFuture<Void> own) {
    CompletableFuture<Void> first = opening;
    if (first == null) {
      first = own.completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
      opening = first;
    }
    return first;
  }

  private static void await(CompletableFuture<Void> first)
      throws IOException, InterruptedException {
    try {
      first.get();
    } catch (ExecutionException failure) {
      throw new IOException(first.exceptionNow().getMessage(), failure);
    }
  }

  /** Returns whether the request cannot have reached a server because connecting failed. */
  static boolean isUnsent(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof HttpConnectTimeoutException
          || cause instanceof SSLHandshakeException) {
        return true;
      }
    }
    return false;
  }
}
