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
public final class PeerConnectionPool implements AutoCloseable {
  private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofMillis(250);

  private final long self;
  private final FrameClient client;
  private final PeerLimits limits;
  private final PeerTraffic traffic = new PeerTraffic();
  // Confined to the event loop.
  private final Map<Long, PeerConnection> members = new HashMap<>();
  private boolean checksTimeouts;

  /**
   * @param self the ID of this member, or 0 if it has none yet
   */
  public PeerConnectionPool(long self, TlsIdentity identity, PeerLimits limits) {
    this.self = self;
    this.client =
        new FrameClient(
            "peer-out", identity, limits.maxFrameBytes(), limits.connect(), limits.handshake());
    this.limits = limits;
  }

  /** Sets the address (host:port) of a member. */
  public void setAddress(long member, String address) {
    client.execute(() -> {
      PeerConnection known = members.get(member);
      if (known == null) {
        members.put(member, connection(member, address));
      } else {
        known.setAddress(address);
      }
    });
  }

  /** Sets the address of a member unless it already has one. */
  void addIfAbsent(long member, String address) {
    client.execute(() -> members.computeIfAbsent(member, _ -> connection(member, address)));
  }

  private PeerConnection connection(long member, String address) {
    if (member != self && !checksTimeouts) {
      checksTimeouts = true;
      client.every(
          TIMEOUT_CHECK_INTERVAL, () -> members.values().forEach(PeerConnection::checkTimeouts));
    }
    return new PeerConnection(client, limits, traffic.forMember(member), address);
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
  void schedule(Duration delay, Runnable task) {
    client.later(delay, task);
  }

  /** Returns whether more data can be sent now. Must be called on the event loop. */
  boolean isWritable(long member) {
    PeerConnection connection = members.get(member);
    return connection != null && connection.isWritable();
  }

  /** An open connection means that the member is alive, even if its address has changed. */
  public CompletableFuture<Boolean> isOpen(long member) {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    client.execute(() -> {
      PeerConnection connection = members.get(member);
      response.complete(connection != null && connection.isOpen());
    });
    return response;
  }

  /** Sends a request to a member of the given cluster. See {@link PeerConnection#call}. */
  public CompletableFuture<ByteBuffer> request(long cluster, long member, byte[] message) {
    return requestAt(member, cluster, member, message);
  }

  /**
   * Sends a request to the address of {@code known}. The recipient must be {@code member}, or any
   * member if that is 0.
   */
  public CompletableFuture<ByteBuffer> requestAt(
      long known, long cluster, long member, byte[] message) {
    byte[] body =
        ByteBuffer.allocate(3 * Long.BYTES + message.length)
            .putLong(cluster)
            .putLong(member)
            .putLong(self)
            .put(message)
            .array();
    return call(known, PeerFrameType.REQUEST, body);
  }

  /** Fetches the ID of the cluster that a member belongs to. */
  public CompletableFuture<Long> clusterOf(long member) {
    return call(member, PeerFrameType.CLUSTER, new byte[0]).thenApply(ByteBuffer::getLong);
  }

  CompletableFuture<ByteBuffer> call(long member, PeerFrameType call, byte[] body) {
    CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
    client.execute(() -> {
      PeerConnection connection = members.get(member);
      if (connection == null) {
        response.completeExceptionally(
            new ConnectException("no address for member " + Long.toHexString(member)));
      } else {
        connection.call(call, body, response);
      }
    });
    return response;
  }

  /** Drops the frame if there is no connection. Must be called on the event loop. */
  void sendOneWay(long member, PeerFrameType call, byte[] body) {
    PeerConnection connection = members.get(member);
    if (connection != null) {
      connection.sendOneWay(call, body);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
