package kontiki.kvstore.server.peer;

import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import kontiki.pki.transport.FrameClient;
import kontiki.pki.transport.TlsIdentity;

/**
 * The connections to all other members. Thread-safe. Requests and response callbacks run on a
 * single event loop, so callbacks must not block.
 */
public final class PeerConnections implements AutoCloseable {
  private static final Duration LOOK = Duration.ofMillis(250);

  private final long self;
  private final FrameClient client;
  private final PeerLimits limits;
  private final PeerTraffic traffic = new PeerTraffic();
  // Confined to the event loop.
  private final Map<Long, PeerConnection> members = new HashMap<>();

  /**
   * @param self the ID of this member, or 0 if it has none yet
   */
  public PeerConnections(long self, TlsIdentity identity, PeerLimits limits) {
    this.self = self;
    this.client =
        new FrameClient(
            "peer-out", identity, limits.maxFrameBytes(), limits.connect(), limits.handshake());
    this.limits = limits;
    client.every(LOOK, () -> members.values().forEach(PeerConnection::look));
  }

  /** Sets the address (host:port) of a member. */
  public void know(long member, String address) {
    client.execute(() -> {
      PeerConnection known = members.get(member);
      if (known == null) {
        members.put(member, connection(member, address));
      } else {
        known.moveTo(address);
      }
    });
  }

  /** Sets the address of a member unless it already has one. */
  void meet(long member, String address) {
    client.execute(() -> members.computeIfAbsent(member, _ -> connection(member, address)));
  }

  private PeerConnection connection(long member, String address) {
    return new PeerConnection(client, limits, traffic.with(member), address);
  }

  /** Returns the traffic counters for outgoing and incoming connections. */
  public PeerTraffic traffic() {
    return traffic;
  }

  /** Runs a task on the event loop. */
  void execute(Runnable task) {
    client.execute(task);
  }

  /** Runs a task on the event loop after a delay. */
  void later(Duration wait, Runnable task) {
    client.later(wait, task);
  }

  /** Returns whether more data can be sent now. Must be called on the event loop. */
  boolean isWritable(long member) {
    PeerConnection connection = members.get(member);
    return connection != null && connection.isWritable();
  }

  /**
   * Returns whether the connection to a member is open. If so, the member is alive, even if its
   * address has changed.
   */
  public CompletableFuture<Boolean> isOpen(long member) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    client.execute(() -> {
      PeerConnection connection = members.get(member);
      answer.complete(connection != null && connection.isOpen());
    });
    return answer;
  }

  /** Sends a request to a member of the given cluster. See {@link PeerConnection#call}. */
  public CompletableFuture<ByteBuffer> ask(long cluster, long member, byte[] question) {
    return askAt(member, cluster, member, question);
  }

  /**
   * Sends a request to the address of {@code known}. The recipient must be {@code member}, or any
   * member if that is 0.
   */
  public CompletableFuture<ByteBuffer> askAt(
      long known, long cluster, long member, byte[] question) {
    byte[] body =
        ByteBuffer.allocate(3 * Long.BYTES + question.length)
            .putLong(cluster)
            .putLong(member)
            .putLong(self)
            .put(question)
            .array();
    return call(known, PeerCall.QUESTION, body);
  }

  /** Fetches the ID of the cluster that a member belongs to. */
  public CompletableFuture<Long> clusterOf(long member) {
    return call(member, PeerCall.CLUSTER, new byte[0]).thenApply(ByteBuffer::getLong);
  }

  CompletableFuture<ByteBuffer> call(long member, PeerCall call, byte[] body) {
    CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
    client.execute(() -> {
      PeerConnection connection = members.get(member);
      if (connection == null) {
        answer.completeExceptionally(
            new ConnectException("no address for member " + Long.toHexString(member)));
      } else {
        connection.call(call, body, answer);
      }
    });
    return answer;
  }

  /**
   * Sends a one-way frame, which is dropped if there is no connection. Must be called on the event
   * loop.
   */
  void tell(long member, PeerCall call, byte[] body) {
    PeerConnection connection = members.get(member);
    if (connection != null) {
      connection.tell(call, body);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
