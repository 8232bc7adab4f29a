package kontiki.orchestrator.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an API server: over mutual TLS in production, or to an in-memory server in
 * simulations. Implementations are thread-safe.
 */
public interface ApiTransport extends AutoCloseable {
  /**
   * Sends a request and waits for the response headers.
   *
   * @throws IOException if there was no response
   * @throws InterruptedException if the thread was interrupted; the request is cancelled
   */
  Answer send(ApiRequest request) throws IOException, InterruptedException;

  /** Returns the server's address, for use in messages. */
  String server();

  /** Cancels all in-flight requests. */
  @Override
  void close();

  /** An HTTP response. The caller must close it, which also cancels a stream. */
  interface Answer extends AutoCloseable {
    int status();

    @Nullable String header(String name);

    /** Returns all values of a header that can be repeated. */
    default List<String> headers(String name) {
      return Stream.ofNullable(header(name)).toList();
    }

    InputStream body();

    @Override
    void close();
  }
}
