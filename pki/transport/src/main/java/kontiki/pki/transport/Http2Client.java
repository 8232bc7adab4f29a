package kontiki.pki.transport;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLException;
import kontiki.pki.transport.internal.http.Http2ClientStream;

/**
 * A blocking HTTP/2 client for one server, on the event loops of this process. A request takes much
 * less CPU time than with {@link HttpsClient}, but there is no HTTP/1.1 and no proxy.
 *
 * <p>Requests share one connection until the server's stream limit is reached. After the identity
 * changes, the next request uses a new connection; requests in progress are unaffected.
 * Thread-safe.
 */
public final class Http2Client implements AutoCloseable {
  /** The attempts for a request that the server refuses without processing it. */
  private static final int MAX_ATTEMPTS = 3;

  private static final Duration PING_INTERVAL = Duration.ofSeconds(30);

  private final TlsIdentity identity;
  private final URI server;
  private final String hostAndPort;
  private final Http2ConnectionPool connections;

  /** The start of a response. The caller must close the body, which cancels an unfinished one. */
  public record Response(int status, Headers headers, InputStream body) {}

  /** Thrown if the server does not offer HTTP/2. The request was not sent. */
  public static final class Http2UnsupportedException extends IOException {
    private static final long serialVersionUID = 1L;

    public Http2UnsupportedException() {
      super("the server does not support HTTP/2");
    }
  }

  /** Creates a client, which connects on the first request. */
  public Http2Client(TlsIdentity identity, URI server) {
    this(identity, server, PING_INTERVAL);
  }

  Http2Client(TlsIdentity identity, URI server, Duration pingInterval) {
    if (!"https".equals(server.getScheme()) || server.getHost() == null) {
      throw new IllegalArgumentException("'" + server + "' is not an https address");
    }
    this.identity = identity;
    this.server = server;
    this.hostAndPort = server.getHost() + (server.getPort() < 0 ? "" : ":" + server.getPort());
    this.connections = new Http2ConnectionPool(identity, server, pingInterval);
  }

  /**
   * Sends a request and waits for the response headers. An interrupt cancels the request.
   *
   * @param target the escaped path and query, which follow the path of the server's URL
   * @param body not copied; empty for none
   * @throws ConnectException if the server is unreachable
   * @throws HttpTimeoutException if the response headers did not arrive in time
   */
  public Response send(String method, String target, Headers headers, byte[] body, Duration timeout)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Http2Headers head =
        new DefaultHttp2Headers(false)
            .method(method)
            .scheme("https")
            .authority(hostAndPort)
            .path(server.getRawPath() + requireEscaped(target));
    headers.forEach(head::add);
    if (body.length > 0) {
      head.addInt("content-length", body.length);
    }
    for (int attempt = 1; ; attempt++) {
      try {
        Http2ClientStream stream = connections.reserveStream(deadline).send(head, body, deadline);
        Http2ClientStream.Head response = stream.awaitHead();
        return new Response(response.status(), response.headers(), stream);
      } catch (Http2ClientStream.RefusedException refused) {
        if (attempt == MAX_ATTEMPTS) {
          throw refused;
        }
      } catch (SSLException failure) {
        // The server's alert does not say why it rejected the certificate.
        Optional<String> expired = identity.expired();
        throw expired.isEmpty() ? failure : new SSLException(expired.get(), failure);
      }
    }
  }

  static String requireEscaped(String target) {
    for (int i = 0; i < target.length(); i++) {
      if (target.charAt(i) <= ' ' || target.charAt(i) > '~') {
        throw new IllegalArgumentException("the request path has an unescaped character at " + i);
      }
    }
    return target;
  }

  /** Aborts all requests in progress. */
  @Override
  public void close() {
    connections.close();
  }
}
