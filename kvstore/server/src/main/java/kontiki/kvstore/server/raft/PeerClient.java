package kontiki.kvstore.server.raft;

import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.base.net.FailureCauses;
import kontiki.kvstore.server.peer.PeerConnectionPool;

/**
 * Sends non-Raft requests to other members, bypassing the log. Does not retry. Futures complete on
 * the connections' event loop, so callbacks must not block. Thread-safe.
 */
public final class PeerClient {
  private static final int OPEN_MILLIS = 100;

  private final PeerConnectionPool connections;
  private final long cluster;

  PeerClient(PeerConnectionPool connections, long cluster) {
    this.connections = connections;
    this.cluster = cluster;
  }

  /** Sends a request. The future fails if there is no response. */
  CompletableFuture<ByteBuffer> request(long member, PeerMessage message) {
    return connections.request(cluster, member, message.encode());
  }

  /** Sends a request to whichever member of the cluster listens at the given member's address. */
  CompletableFuture<ByteBuffer> requestAt(long member, PeerMessage message) {
    return connections.requestAt(member, cluster, 0, message.encode());
  }

  /** The connection would have closed if the member had exited. May block briefly. */
  boolean isOpen(long member) {
    return connections
        .isOpen(member)
        .completeOnTimeout(false, OPEN_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  /** Updates the addresses of the given members. */
  void updateAddresses(List<RaftMember> members) {
    members.forEach(member -> connections.setAddress(member.id(), member.address()));
  }

  /** Returns whether the request certainly did not reach the other member. */
  public static boolean neverSent(Throwable failure) {
    return FailureCauses.include(failure, ConnectException.class);
  }
}
