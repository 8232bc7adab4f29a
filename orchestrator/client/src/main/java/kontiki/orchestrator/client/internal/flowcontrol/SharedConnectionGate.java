package kontiki.orchestrator.client.internal.flowcontrol;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import kontiki.base.net.FailureCauses;
import org.jspecify.annotations.Nullable;

/**
 * Makes concurrent requests to a server share one connection. Java's HTTP client opens a connection
 * per request until the first is established, so a thousand informers that reconnect together would
 * cause a thousand TLS handshakes. This gate lets one request go first, and the others wait for its
 * response. Thread-safe.
 */
public final class SharedConnectionGate {
  /** After this time for connecting, other requests stop waiting for a slow first response. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** Completes with the first response or the connection error. Null before the first request. */
  private @Nullable CompletableFuture<Void> firstRequest;

  /** A request that blocks until the response headers arrive. */
  @FunctionalInterface
  public interface Call<T> {
    T send() throws IOException, InterruptedException;
  }

  public <T> T send(Call<T> call) throws IOException, InterruptedException {
    CompletableFuture<Void> own = new CompletableFuture<>();
    CompletableFuture<Void> first = joinOrLead(own);
    if (first != own) {
      await(first);
    }
    boolean gotResponse = false;
    try {
      T response = call.send();
      gotResponse = true;
      return response;
    } catch (IOException failure) {
      if (isUnsent(failure)) {
        own.completeExceptionally(failure);
      }
      throw failure;
    } finally {
      if (!gotResponse) {
        reset(first);
      }
      own.complete(null);
    }
  }

  /** The connection may have closed, so let the next request go first again. */
  private synchronized void reset(CompletableFuture<Void> seen) {
    if (firstRequest == seen) {
      firstRequest = null;
    }
  }

  private synchronized CompletableFuture<Void> joinOrLead(CompletableFuture<Void> own) {
    CompletableFuture<Void> first = firstRequest;
    if (first == null) {
      first = own.completeOnTimeout(null, CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      firstRequest = first;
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
  public static boolean isUnsent(Throwable failure) {
    return FailureCauses.include(
        failure,
        ConnectException.class,
        HttpConnectTimeoutException.class,
        SSLHandshakeException.class);
  }
}
