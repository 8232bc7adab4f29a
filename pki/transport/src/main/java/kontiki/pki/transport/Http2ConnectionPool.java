package kontiki.pki.transport;

import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.pki.transport.internal.http.Http2ClientConnection;
import kontiki.pki.transport.internal.http.Http2ClientStream;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/2 connections to one server. Streams share one connection until the server's limit is
 * reached. After the identity changes, the next stream uses a new connection. Thread-safe.
 */
final class Http2ConnectionPool implements AutoCloseable {
  /** How often {@link #tryReserveStream} starts to connect at most. */
  private static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(1);

  private final TlsIdentity identity;
  private final URI server;
  private final Duration pingInterval;
  private final List<Http2ClientConnection> connections = new ArrayList<>();
  private @Nullable ReloadingSslContext contexts;
  private @Nullable SslContext context;
  private long nextConnectNanos = System.nanoTime();
  private boolean closed;

  Http2ConnectionPool(TlsIdentity identity, URI server, Duration pingInterval) {
    this.identity = identity;
    this.server = server;
    this.pingInterval = pingInterval;
  }

  /** Reserves a stream, waiting for a connection until a {@link System#nanoTime}. */
  Http2ClientConnection reserveStream(long deadline) throws IOException, InterruptedException {
    for (boolean hasWaited = false; ; hasWaited = true) {
      if (hasWaited && System.nanoTime() - deadline > 0) {
        throw new HttpTimeoutException("the server accepts no more streams");
      }
      Http2ClientConnection connection = findOrOpen();
      connection.awaitConnected(deadline);
      if (connection.tryReserveStream()) {
        return connection;
      }
      if (connection.isDraining()) {
        throw new Http2ClientStream.RefusedException();
      }
    }
  }

  /** Reserves a stream on an established connection. If there is none, starts to connect. */
  synchronized Optional<Http2ClientConnection> tryReserveStream() {
    if (closed) {
      return Optional.empty();
    }
    SslContext tls = latestContext();
    Http2ClientConnection connection = find();
    if (connection == null && System.nanoTime() - nextConnectNanos >= 0) {
      nextConnectNanos = System.nanoTime() + RECONNECT_INTERVAL.toNanos();
      var _ = open(tls);
    }
    return connection != null && connection.isConnected() && connection.tryReserveStream()
        ? Optional.of(connection)
        : Optional.empty();
  }

  private synchronized Http2ClientConnection findOrOpen() throws IOException {
    if (closed) {
      throw new IOException("the client is closed");
    }
    SslContext tls = latestContext();
    Http2ClientConnection connection = find();
    return connection == null ? open(tls) : connection;
  }

  /** Also drains the connections that have an earlier identity. */
  private SslContext latestContext() {
    if (contexts == null) {
      contexts =
          ReloadingSslContext.forClient(
              identity,
              List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1));
    }
    SslContext latest = contexts.currentContext();
    if (latest != context) {
      context = latest;
      connections.forEach(Http2ClientConnection::closeWhenIdle);
    }
    return latest;
  }

  private @Nullable Http2ClientConnection find() {
    for (Http2ClientConnection connection : connections) {
      if (connection.hasCapacity()) {
        return connection;
      }
    }
    return null;
  }

  private Http2ClientConnection open(SslContext tls) {
    connections.removeIf(Http2ClientConnection::isClosed);
    connections.add(Http2ClientConnection.open(server, tls, pingInterval));
    return connections.getLast();
  }

  /** Aborts all requests in progress. */
  @Override
  public synchronized void close() {
    closed = true;
    connections.forEach(Http2ClientConnection::abort);
    connections.clear();
  }
}
