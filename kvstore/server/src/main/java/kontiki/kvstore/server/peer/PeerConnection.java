package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import kontiki.pki.transport.FrameClient;
import kontiki.pki.transport.FrameConnection;
import kontiki.pki.transport.FrameHandler;
import org.jspecify.annotations.Nullable;

/**
 * The connection to one peer. Connects on demand, and reconnects after it was closed. Confined to
 * the client's event loop.
 */
final class PeerConnection implements FrameHandler {
  /** The maximum number of calls queued for the connection. Further calls fail. */
  private static final int MAX_WAITING = 1_024;

  /** The delay between connection attempts. Calls fail immediately during the delay. */
  private static final long RETRY_NANOS = 50_000_000;

  private static final byte[] EMPTY = {};

  private record QueuedCall(
      PeerFrameType call, byte[] body, CompletableFuture<ByteBuffer> response, long sinceNanos) {}

  private final FrameClient client;
  private final PeerLimits limits;
  private final PeerTraffic.ByteCounters bytes;
  private final Map<Long, CompletableFuture<ByteBuffer>> inFlight = new LinkedHashMap<>();
  private final Deque<QueuedCall> waiting = new ArrayDeque<>();
  private String address;
  private @Nullable FrameConnection open;
  private boolean connecting;
  private int attempts;
  private long retryAtNanos = System.nanoTime();
  private long lastReceivedNanos;
  private long lastRequestId;

  PeerConnection(
      FrameClient client, PeerLimits limits, PeerTraffic.ByteCounters bytes, String address) {
    this.bytes = bytes;
    this.client = client;
    this.limits = limits;
    this.address = address;
  }

  /**
   * Sets the address (host:port) for the next connection. An open connection is kept, because the
   * member serves at its old address until it restarts. A connection attempt in progress is
   * abandoned.
   */
  void setAddress(String newAddress) {
    if (!newAddress.equals(address)) {
      address = newAddress;
      retryAtNanos = System.nanoTime();
      if (connecting) {
        connect();
      }
    }
  }

  /** Fails all in-flight calls. Later calls use a new connection. */
  void close() {
    FrameConnection old = open;
    if (old != null) {
      closed(old);
      old.close();
    }
  }

  boolean isOpen() {
    return open != null;
  }

  /** Returns whether more data can be sent now. */
  boolean isWritable() {
    return open != null && open.isWritable();
  }

  /**
   * Sends a request. The future completes on the event loop, and fails with a {@link
   * ConnectException} if the request certainly did not reach the member.
   */
  void call(PeerFrameType call, byte[] body, CompletableFuture<ByteBuffer> response) {
    if (open != null) {
      inFlight.put(++lastRequestId, response);
      open.send(call.header(lastRequestId), body);
      bytes.sent().add(body.length);
    } else if (waiting.size() >= MAX_WAITING || System.nanoTime() - retryAtNanos < 0) {
      response.completeExceptionally(new ConnectException("no connection to " + address));
    } else {
      waiting.add(new QueuedCall(call, body, response, System.nanoTime()));
      if (!connecting) {
        connect();
      }
    }
  }

  void sendOneWay(PeerFrameType call, byte[] body) {
    if (open != null) {
      open.send(call.header(PeerFrameType.NO_RESPONSE), body);
      bytes.sent().add(body.length);
    }
  }

  private void connect() {
    connecting = true;
    int attempt = ++attempts;
    String to = address;
    var _ =
        new PeerAddress(to)
            .connect(client, this)
            .whenComplete((connection, failure) ->
                client.execute(() -> connected(attempt, to, connection, failure)));
  }

  private void connected(
      int attempt, String to, @Nullable FrameConnection connection, @Nullable Throwable failure) {
    if (attempt != attempts) {
      if (connection != null) {
        connection.close();
      }
      return;
    }
    connecting = false;
    if (connection != null) {
      open = connection;
      lastReceivedNanos = System.nanoTime();
    } else {
      retryAtNanos = System.nanoTime() + RETRY_NANOS;
    }
    List<QueuedCall> calls = List.copyOf(waiting);
    waiting.clear();
    for (QueuedCall next : calls) {
      if (open != null) {
        call(next.call, next.body, next.response);
      } else {
        next.response.completeExceptionally(notSent(to, failure));
      }
    }
    if (connection != null && !connection.isOpen()) {
      closed(connection);
    }
  }

  @Override
  public void received(FrameConnection connection, byte[] frame) {
    lastReceivedNanos = System.nanoTime();
    bytes.received().add(frame.length);
    ByteBuffer in = ByteBuffer.wrap(frame);
    PeerFrameType kind = PeerFrameType.of(in.get());
    CompletableFuture<ByteBuffer> response = inFlight.remove(in.getLong());
    if (response == null) {
      return;
    }
    if (kind == PeerFrameType.RESPONSE) {
      response.complete(in);
    } else {
      response.completeExceptionally(new IOException(StandardCharsets.UTF_8.decode(in).toString()));
    }
  }

  @Override
  public void closed(FrameConnection connection) {
    if (connection != open) {
      return;
    }
    open = null;
    List<CompletableFuture<ByteBuffer>> lost = List.copyOf(inFlight.values());
    inFlight.clear();
    lost.forEach(response -> response.completeExceptionally(new ClosedChannelException()));
  }

  private static ConnectException notSent(String to, @Nullable Throwable cause) {
    ConnectException exception = new ConnectException("no connection to " + to);
    exception.initCause(cause);
    return exception;
  }

  /**
   * Enforces timeouts. A frozen or partitioned member does not close its connection, so an idle
   * connection is pinged and then closed. Queued calls do not wait for a slow handshake, but the
   * handshake continues for later calls.
   */
  void checkTimeouts() {
    long earliest = System.nanoTime() - limits.connect().toNanos();
    for (QueuedCall next = waiting.peek();
        next != null && next.sinceNanos - earliest < 0;
        next = waiting.peek()) {
      waiting.remove();
      next.response.completeExceptionally(notSent(address, null));
    }
    if (open == null || inFlight.isEmpty()) {
      return;
    }
    long idleNanos = System.nanoTime() - lastReceivedNanos;
    if (idleNanos > limits.idle().toNanos()) {
      close();
    } else if (idleNanos > limits.idle().toNanos() / 3) {
      call(PeerFrameType.PING, EMPTY, new CompletableFuture<>());
    }
  }
}
