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

  private static final byte[] NOTHING = {};

  private record Waiting(
      PeerCall call, byte[] body, CompletableFuture<ByteBuffer> answer, long sinceNanos) {}

  private final FrameClient client;
  private final PeerLimits limits;
  private final PeerTraffic.Bytes bytes;
  private final Map<Long, CompletableFuture<ByteBuffer>> unanswered = new LinkedHashMap<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private String address;
  private @Nullable FrameConnection open;
  private boolean connecting;
  private int attempts;
  private long tryAgainNanos = System.nanoTime();
  private long heardNanos;
  private long number;

  PeerConnection(FrameClient client, PeerLimits limits, PeerTraffic.Bytes bytes, String address) {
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
  void moveTo(String newAddress) {
    if (!newAddress.equals(address)) {
      address = newAddress;
      tryAgainNanos = System.nanoTime();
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
  void call(PeerCall call, byte[] body, CompletableFuture<ByteBuffer> answer) {
    if (open != null) {
      unanswered.put(++number, answer);
      open.send(call.header(number), body);
      bytes.sent().add(body.length);
    } else if (waiting.size() >= MAX_WAITING || System.nanoTime() - tryAgainNanos < 0) {
      answer.completeExceptionally(new ConnectException("no connection to " + address));
    } else {
      waiting.add(new Waiting(call, body, answer, System.nanoTime()));
      if (!connecting) {
        connect();
      }
    }
  }

  void tell(PeerCall call, byte[] body) {
    if (open != null) {
      open.send(call.header(PeerCall.NO_ANSWER), body);
      bytes.sent().add(body.length);
    }
  }

  private void connect() {
    connecting = true;
    int attempt = ++attempts;
    String to = address;
    int colon = to.lastIndexOf(':');
    String host = to.substring(0, colon).replaceAll("[\\[\\]]", "");
    var _ =
        client
            .connect(host, Integer.parseInt(to.substring(colon + 1)), this)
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
      heardNanos = System.nanoTime();
    } else {
      tryAgainNanos = System.nanoTime() + RETRY_NANOS;
    }
    List<Waiting> calls = List.copyOf(waiting);
    waiting.clear();
    for (Waiting next : calls) {
      if (open != null) {
        call(next.call, next.body, next.answer);
      } else {
        next.answer.completeExceptionally(notSent(to, failure));
      }
    }
    if (connection != null && !connection.isOpen()) {
      closed(connection);
    }
  }

  @Override
  public void received(FrameConnection connection, byte[] frame) {
    heardNanos = System.nanoTime();
    bytes.received().add(frame.length);
    ByteBuffer in = ByteBuffer.wrap(frame);
    PeerCall kind = PeerCall.of(in.get());
    CompletableFuture<ByteBuffer> answer = unanswered.remove(in.getLong());
    if (answer == null) {
      return;
    }
    if (kind == PeerCall.ANSWER) {
      answer.complete(in);
    } else {
      answer.completeExceptionally(new IOException(StandardCharsets.UTF_8.decode(in).toString()));
    }
  }

  @Override
  public void closed(FrameConnection connection) {
    if (connection != open) {
      return;
    }
    open = null;
    List<CompletableFuture<ByteBuffer>> lost = List.copyOf(unanswered.values());
    unanswered.clear();
    lost.forEach(answer -> answer.completeExceptionally(new ClosedChannelException()));
  }

  private static ConnectException notSent(String to, @Nullable Throwable why) {
    ConnectException never = new ConnectException("no connection to " + to);
    never.initCause(why);
    return never;
  }

  /**
   * Enforces timeouts. A frozen or partitioned member does not close its connection, so an idle
   * connection is pinged and then closed. Queued calls do not wait for a slow handshake, but the
   * handshake continues for later calls.
   */
  void look() {
    long earliest = System.nanoTime() - limits.connect().toNanos();
    for (Waiting next = waiting.peek();
        next != null && next.sinceNanos - earliest < 0;
        next = waiting.peek()) {
      waiting.remove();
      next.answer.completeExceptionally(notSent(address, null));
    }
    if (open == null || unanswered.isEmpty()) {
      return;
    }
    long silentNanos = System.nanoTime() - heardNanos;
    if (silentNanos > limits.silence().toNanos()) {
      close();
    } else if (silentNanos > limits.silence().toNanos() / 3) {
      call(PeerCall.PING, NOTHING, new CompletableFuture<>());
    }
  }
}
