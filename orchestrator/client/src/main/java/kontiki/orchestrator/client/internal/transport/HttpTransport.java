package kontiki.orchestrator.client.internal.transport;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.util.List;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.ContextClient;
import kontiki.pki.transport.Http2Client;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests over mutual TLS. Interrupting a waiting caller cancels only that caller's request.
 * Thread-safe.
 */
public final class HttpTransport implements ApiTransport {
  private final ContextClient client;
  private final String userAgent;

  /**
   * Creates a transport, which closes the client when it is closed.
   *
   * @param userAgent the User-Agent, which identifies the client in the server's log and as a field
   *     manager
   */
  public HttpTransport(ContextClient client, String userAgent) {
    this.client = client;
    this.userAgent = userAgent;
  }

  /** Returns a transport to another API server of the same cluster. */
  public HttpTransport withServer(URI server) {
    return new HttpTransport(client.withServer(server), userAgent);
  }

  @Override
  public String server() {
    return client.server().toString();
  }

  @Override
  public Answer send(ApiRequest request) throws IOException, InterruptedException {
    long start = System.nanoTime();
    try {
      return new StreamingResponse(client.send(request, userAgent));
    } catch (HttpTimeoutException e) {
      if (e instanceof HttpConnectTimeoutException
          && System.nanoTime() - start < request.timeout().toNanos()) {
        throw e; // names its own, shorter timeout
      }
      throw new IOException("no response within " + request.timeout().toSeconds() + " s", e);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private record StreamingResponse(Http2Client.Response response) implements Answer {
    @Override
    public int status() {
      return response.status();
    }

    @Override
    public @Nullable String header(String name) {
      return response.headers().first(name).orElse(null);
    }

    @Override
    public List<String> headers(String name) {
      return response.headers().all(name);
    }

    @Override
    public InputStream body() {
      return response.body();
    }

    @Override
    public void close() {
      try {
        response.body().close();
      } catch (IOException e) {
        // The stream is already closed.
      }
    }
  }
}
