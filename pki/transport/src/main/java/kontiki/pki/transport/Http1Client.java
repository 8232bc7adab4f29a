package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import kontiki.base.Internal;
import kontiki.base.net.FailureCauses;
import kontiki.pki.transport.internal.proxy.ProxyDialer;
import kontiki.pki.transport.internal.proxy.UrlPort;
import kontiki.pki.transport.internal.tls.TlsMaterial;
import org.jspecify.annotations.Nullable;

/**
 * A blocking HTTP/1.1 client for one server, which loads little code. A request in progress has its
 * own connection. After the identity changes, the next request uses a new one. Thread-safe.
 */
@Internal
public final class Http1Client implements AutoCloseable {
  private static final int MAX_IDLE_CONNECTIONS = 16;
  private static final Duration MAX_IDLE_TIME = Duration.ofSeconds(30);
  private static final Duration MAX_CONNECTION_WAIT = Duration.ofMillis(200);
  private static final Duration MAX_QUEUE_TIME = Duration.ofSeconds(1);

  /** How long the server may be silent in a handshake. The client's own time does not count. */
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  private final TlsIdentity identity;
  private final URI server;
  private final String host;
  private final ProxyDialer dialer;
  private final Set<Connection> open = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<Connection> idle = new LinkedBlockingQueue<>(MAX_IDLE_CONNECTIONS);
  private final AtomicBoolean isConnecting = new AtomicBoolean();
  private volatile Duration connectionWait = Duration.ofMillis(20);
  private volatile boolean closed;
  private @Nullable SSLContext context;
  private long generation;

  /**
   * The timeouts of one request.
   *
   * @param headers how long to wait for the response headers
   * @param read how long a read of the body waits before it throws {@link SocketTimeoutException};
   *     zero for no limit
   */
  public record Timeouts(Duration headers, Duration read) {}

  /**
   * Creates a client, which connects on the first request.
   *
   * @param serverName the name for SNI, the Host header and the certificate; null for the URL's
   * @param proxy see {@link HttpsClient#createTunneled}
   */
  public Http1Client(
      TlsIdentity identity, URI server, @Nullable String serverName, @Nullable URI proxy) {
    this.identity = identity;
    this.server = server;
    this.host = ProxyDialer.origin(server, serverName).getHost();
    this.dialer = new ProxyDialer(server, proxy);
  }

  /** Like {@link Http2Client#send}. A GET is repeated if a connection has just been closed. */
  public Http2Client.Response send(
      String method, String target, Headers headers, byte[] body, Duration timeout)
      throws IOException, InterruptedException {
    return send(method, target, headers, body, new Timeouts(timeout, Duration.ZERO));
  }

  /** Like the other {@code send}, and also limits how long a read of the response body waits. */
  public Http2Client.Response send(
      String method, String target, Headers headers, byte[] body, Timeouts timeouts)
      throws IOException, InterruptedException {
    String authority = host + (server.getPort() < 0 ? "" : ":" + server.getPort());
    StringBuilder head = new StringBuilder(method).append(' ').append(server.getRawPath());
    head.append(Http2Client.requireEscaped(target)).append(" HTTP/1.1\r\nhost: ").append(authority);
    headers.forEach((name, value) -> head.append("\r\n").append(name).append(": ").append(value));
    boolean isRead = method.equals("GET");
    if (!isRead || body.length > 0) {
      head.append("\r\ncontent-length: ").append(body.length);
    }
    byte[] headBytes = head.append("\r\n\r\n").toString().getBytes(ISO_8859_1);
    while (true) {
      Connection connection = null;
      try {
        connection = acquire(!isRead, timeouts.headers());
        return connection.exchange(method, headBytes, body, timeouts);
      } catch (IOException failure) {
        if (Thread.interrupted()) {
          throw new InterruptedException("the request was cancelled");
        }
        if (failure instanceof HttpTimeoutException || failure instanceof ConnectException) {
          throw failure;
        }
        if (connection == null || !connection.isReused || !isRead) {
          // The server's alert does not say why it rejected the certificate.
          Optional<String> expired = identity.expired();
          throw expired.isEmpty() ? failure : new SSLException(expired.get(), failure);
        }
      }
    }
  }

  /**
   * A handshake costs as much CPU time as many requests. So a caller waits for a busy connection as
   * long as the last handshake took, and for a limited time while another caller is connecting.
   */
  private Connection acquire(boolean mustCheck, Duration timeout)
      throws IOException, InterruptedException {
    SSLContext current = context();
    long deadline = System.nanoTime() + MAX_QUEUE_TIME.toNanos();
    while (true) {
      long wait = open.isEmpty() && !isConnecting.get() ? 0 : connectionWait.toNanos();
      Connection reused = idle.poll(wait, TimeUnit.NANOSECONDS);
      if (reused == null) {
        boolean isAlone = isConnecting.compareAndSet(false, true);
        if (!isAlone && System.nanoTime() - deadline < 0) {
          continue;
        }
        try {
          return connect(
              current, timeout.compareTo(HANDSHAKE_TIMEOUT) < 0 ? timeout : HANDSHAKE_TIMEOUT);
        } finally {
          if (isAlone) {
            isConnecting.set(false);
          }
        }
      }
      if (reused.context == current
          && System.nanoTime() - reused.idleSince < MAX_IDLE_TIME.toNanos()
          && !(mustCheck && reused.isClosedByServer())) {
        return reused;
      }
      reused.abort();
    }
  }

  private synchronized SSLContext context() {
    TlsMaterial material = identity.material();
    if (context == null || generation != material.generation()) {
      generation = material.generation();
      context = material.withTrust(CommandTls.withExactNames(material.trust())).jdkContext();
    }
    return context;
  }

  private Connection connect(SSLContext with, Duration timeout) throws IOException {
    if (closed) {
      throw new IOException("the client is closed");
    }
    long start = System.nanoTime();
    Connection connection;
    try {
      String name = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
      int port = UrlPort.of(server);
      connection =
          new Connection(
              with, CommandTls.connect(with, name, port, "http/1.1", () -> dialer.dial(timeout)));
    } catch (IOException e) {
      throw e instanceof ConnectException || e instanceof SSLHandshakeException
          ? e
          : handshakeFailure(e, timeout);
    }
    connectionWait =
        Duration.ofNanos(Math.min(System.nanoTime() - start, MAX_CONNECTION_WAIT.toNanos()));
    open.add(connection);
    if (closed) {
      connection.abort();
    }
    return connection;
  }

  /** Returns an exception whose type tells the caller that nothing was sent. */
  private static IOException handshakeFailure(IOException cause, Duration timeout) {
    return FailureCauses.include(cause, SocketTimeoutException.class)
        ? new HttpConnectTimeoutException(
            "no response to the TLS handshake within " + timeout.toSeconds() + " s")
        : new SSLHandshakeException("the TLS handshake failed: " + cause.getMessage(), cause);
  }

  /** Aborts all requests in progress. */
  @Override
  public void close() {
    closed = true;
    open.forEach(Connection::abort);
  }

  private final class Connection {
    final SSLContext context;
    final CommandTls.Connection sockets;
    final InputStream in;
    final OutputStream out;
    volatile boolean isReused;
    volatile long idleSince;

    Connection(SSLContext context, CommandTls.Connection sockets) throws IOException {
      this.context = context;
      this.sockets = sockets;
      this.in = new BufferedInputStream(sockets.tls().getInputStream());
      this.out = new BufferedOutputStream(sockets.tls().getOutputStream());
    }

    Http2Client.Response exchange(String method, byte[] head, byte[] body, Timeouts timeouts)
        throws IOException {
      Duration timeout = timeouts.headers();
      // Read first, so that the abort cannot come before the timeout has passed by this clock.
      long start = System.nanoTime();
      // A socket has no timeout for writes.
      Future<?> deadline =
          ForkJoinPool.commonPool().schedule(this::abort, timeout.toNanos(), TimeUnit.NANOSECONDS);
      try {
        sockets.tcp().setSoTimeout(0);
        Http1Response response = request(method, head, body);
        sockets.tcp().setSoTimeout(Math.clamp(timeouts.read().toMillis(), 0, Integer.MAX_VALUE));
        return new Http2Client.Response(
            response.status(), response.headers(), new Body(this, response));
      } catch (IOException e) {
        abort();
        throw System.nanoTime() - start < timeout.toNanos()
            ? e
            : new HttpTimeoutException("request timed out");
      } finally {
        deadline.cancel(false);
      }
    }

    private Http1Response request(String method, byte[] head, byte[] body) throws IOException {
      out.write(head);
      out.write(body);
      out.flush();
      Http1Response response = new Http1Response(in, method);
      while (response.status() < 200) {
        response = new Http1Response(in, method);
      }
      return response;
    }

    /** An idle connection that has anything to read is unusable. */
    boolean isClosedByServer() {
      try {
        sockets.tcp().setSoTimeout(1);
        var _ = in.read();
        return true;
      } catch (IOException e) {
        return !(e instanceof SocketTimeoutException);
      }
    }

    void abort() {
      open.remove(this);
      try {
        sockets.tcp().close();
      } catch (IOException e) {
        // The descriptor is released anyway.
        return;
      }
    }
  }

  /** Frees the connection at the end. Another thread may close it to cancel a read. */
  private final class Body extends InputStream {
    private final Connection connection;
    private final Http1Response response;
    private final AtomicBoolean hasConnection = new AtomicBoolean(true);

    Body(Connection connection, Http1Response response) {
      this.connection = connection;
      this.response = response;
      releaseIfComplete();
    }

    @Override
    public int read() throws IOException {
      int next = response.read();
      releaseIfComplete();
      return next;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count = response.read(buffer, offset, length);
      releaseIfComplete();
      return count;
    }

    private void releaseIfComplete() {
      if (response.freesConnection() && hasConnection.getAndSet(false)) {
        connection.isReused = true;
        connection.idleSince = System.nanoTime();
        if (!idle.offer(connection)) {
          connection.abort();
        }
      }
    }

    @Override
    public void close() {
      if (hasConnection.getAndSet(false)) {
        connection.abort();
      }
    }
  }
}
