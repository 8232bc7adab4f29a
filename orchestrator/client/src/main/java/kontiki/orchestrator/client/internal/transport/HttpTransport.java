package kontiki.orchestrator.client.internal.transport;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Connection;
import kontiki.orchestrator.client.internal.flowcontrol.SharedConnectionGate;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests over mutual TLS. Interrupting a waiting caller cancels only that caller's request.
 * Thread-safe.
 */
public final class HttpTransport implements ApiTransport {
  private final Connection connection;
  private final TlsIdentity identity;
  private final HttpsClient client;
  private final String userAgent;
  private final SharedConnectionGate connectionGate = new SharedConnectionGate();

  private HttpTransport(Connection connection, TlsIdentity identity, String userAgent) {
    this.connection = connection;
    this.identity = identity;
    this.userAgent = userAgent;
    this.client = HttpsClient.create(identity);
  }

  /**
   * Creates a transport for a connection. Certificate files are reloaded when they change.
   *
   * @param userAgent the User-Agent, which identifies the client in the server's log and as a field
   *     manager
   * @throws IllegalArgumentException if the certificates are unusable; the message says why
   */
  public static HttpTransport of(Connection connection, String userAgent) {
    try {
      return new HttpTransport(connection, connection.identity(), userAgent);
    } catch (IOException | PkiException e) {
      throw new IllegalArgumentException(
          "cannot use the kubeconfig's certificates: " + e.getMessage(), e);
    }
  }

  /** Returns a transport to another API server of the same cluster. */
  public HttpTransport withServer(URI server) {
    Connection other =
        new Connection(
            server,
            connection.authority(),
            connection.certificate(),
            connection.key(),
            connection.token(),
            connection.tokenFile(),
            connection.namespace());
    return new HttpTransport(other, identity, userAgent);
  }

  @Override
  public String server() {
    return connection.server().toString();
  }

  @Override
  public Answer send(ApiRequest request) throws IOException, InterruptedException {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create(connection.server() + request.path()))
            .timeout(request.timeout())
            .header("User-Agent", userAgent);
    request.headers().forEach(builder::header);
    String bearer = connection.bearer();
    if (bearer != null) {
      builder.header("Authorization", "Bearer " + bearer);
    }
    byte[] body = request.body();
    builder.method(
        request.method(),
        body == null
            ? HttpRequest.BodyPublishers.noBody()
            : HttpRequest.BodyPublishers.ofByteArray(body));
    HttpRequest httpRequest = builder.build();
    try {
      return new StreamingResponse(connectionGate.send(() -> client.send(httpRequest)));
    } catch (HttpTimeoutException e) {
      throw new IOException("no response within " + request.timeout().toSeconds() + " s", e);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private record StreamingResponse(HttpResponse<InputStream> response) implements Answer {
    @Override
    public int status() {
      return response.statusCode();
    }

    @Override
    public @Nullable String header(String name) {
      return response.headers().firstValue(name).orElse(null);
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
