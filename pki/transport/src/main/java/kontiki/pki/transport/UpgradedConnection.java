package kontiki.pki.transport;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A client connection on which a protocol upgrade (SPDY/3.1, WebSocket) was requested: the server's
 * response, and then the raw streams. The upgrade succeeded if and only if the status is 101. Each
 * direction may be used by its own thread, and a third thread may close the connection.
 */
public final class UpgradedConnection implements Closeable {
  private static final int BODY_MAX_BYTES = 1024 * 1024;
  private static final int SWITCHING_PROTOCOLS = 101;

  /** How long closing waits for a write that is blocked on the server. */
  private static final int LINGER_SECONDS = 1;

  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;
  private final Http1Response response;

  private UpgradedConnection(Socket socket, Request request) throws IOException {
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream());
    this.out = new BufferedOutputStream(socket.getOutputStream());
    out.write(request.text().getBytes(StandardCharsets.ISO_8859_1));
    out.flush();
    this.response = new Http1Response(in, request.method());
  }

  /**
   * Connects and sends the request.
   *
   * @param socket an unconnected socket; a TLS socket verifies the server
   * @param timeout the timeout for connecting and for the response
   */
  static UpgradedConnection open(Socket socket, Duration timeout, Request request)
      throws IOException {
    URI uri = request.uri();
    try {
      int defaultPort = "https".equals(uri.getScheme()) ? 443 : 80;
      int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
      if (!socket.isConnected()) {
        socket.connect(new InetSocketAddress(uri.getHost(), port), (int) timeout.toMillis());
      }
      return handshake(socket, timeout, request);
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Sends the request on a connected socket, which the caller must close on failure.
   *
   * @param timeout the timeout for the response
   */
  static UpgradedConnection handshake(Socket socket, Duration timeout, Request request)
      throws IOException {
    socket.setSoTimeout((int) timeout.toMillis());
    DeadPeerDetection.enable(socket);
    socket.setSoLinger(true, LINGER_SECONDS);
    UpgradedConnection connection = new UpgradedConnection(socket, request);
    if (connection.isUpgraded()) {
      socket.setSoTimeout(0);
    }
    return connection;
  }

  /**
   * The upgrade request.
   *
   * @param headers including {@code connection}, {@code upgrade} and any that the protocol requires
   */
  public record Request(String method, URI uri, Headers headers) {
    private String text() {
      String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
      StringBuilder text = new StringBuilder(method).append(' ').append(path);
      if (uri.getRawQuery() != null) {
        text.append('?').append(uri.getRawQuery());
      }
      text.append(" HTTP/1.1\r\nhost: ").append(uri.getRawAuthority()).append("\r\n");
      headers.forEach((name, value) -> text.append(name).append(": ").append(value).append("\r\n"));
      return text.append("\r\n").toString();
    }
  }

  public int status() {
    return response.status();
  }

  public boolean isUpgraded() {
    return status() == SWITCHING_PROTOCOLS;
  }

  public Headers headers() {
    return response.headers();
  }

  public InputStream in() {
    return in;
  }

  public OutputStream out() {
    return out;
  }

  /** Reads the whole body of a response other than 101. */
  public byte[] readBody() throws IOException {
    byte[] body = response.readNBytes(BODY_MAX_BYTES + 1);
    if (body.length > BODY_MAX_BYTES) {
      throw new IOException("the size of the response body exceeds " + BODY_MAX_BYTES);
    }
    return body;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
