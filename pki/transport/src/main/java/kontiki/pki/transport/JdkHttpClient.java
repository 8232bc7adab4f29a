package kontiki.pki.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import kontiki.base.Internal;
import org.jspecify.annotations.Nullable;

/**
 * The JDK's HTTP client, for a process that must outlast a shortage of PIDs or file descriptors.
 * After one error in its selector thread, that client fails all later requests, so this class
 * replaces it. Thread-safe.
 */
@Internal
public final class JdkHttpClient implements AutoCloseable {
  @GuardedBy("this")
  private final HttpClient.Builder builder;

  @GuardedBy("this")
  private @Nullable HttpClient current;

  @GuardedBy("this")
  private boolean closed;

  /** Takes over the builder. */
  public JdkHttpClient(HttpClient.Builder builder) {
    // The default executor would start platform threads from the selector thread, which can fail.
    this.builder = builder.executor(Thread::startVirtualThread);
  }

  /** Returns a client that works. Use it for one request. */
  synchronized HttpClient get() throws IOException {
    if (closed) {
      throw new IOException("the client is closed");
    }
    if (current == null || current.isTerminated()) {
      try {
        current = builder.build();
      } catch (UncheckedIOException | OutOfMemoryError shortage) {
        throw new IOException("cannot start an HTTP client: " + shortage.getMessage(), shortage);
      }
    }
    return current;
  }

  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, HttpResponse.BodyHandler<T> body) {
    try {
      return get().sendAsync(request, body);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Aborts all requests in progress, and makes later ones fail. */
  @Override
  public synchronized void close() {
    closed = true;
    if (current != null) {
      current.shutdownNow();
    }
  }
}
