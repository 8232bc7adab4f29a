package kontiki.kvstore.server.peer;

import java.nio.ByteBuffer;

/**
 * The type of a peer frame. A frame is a 1-byte type, an 8-byte request ID and the body. The side
 * that opened the connection sends requests, and the other side responds with the same ID.
 */
enum PeerFrameType {
  /** Raft AppendEntries. These frames are handled in arrival order. */
  APPEND(1),
  /** An empty AppendEntries that only carries the commit index. Has no response. */
  COMMITTED(8),
  /** Raft RequestVote. */
  VOTE(2),
  /** Ratis StartLeaderElection. */
  STAND(3),
  /** Raft InstallSnapshot. Only tells the follower that the log no longer has entries it needs. */
  SNAPSHOT(4),
  /** A non-Raft request: the cluster, recipient and sender (or 0) IDs, then the message. */
  REQUEST(5),
  /** Requests the cluster ID. The response is 8 bytes. */
  CLUSTER(6),
  /** A liveness check. The response is empty. */
  PING(7),
  RESPONSE(64),
  /** An error response. The body is the error text. */
  FAILED(65);

  static final int HEADER_BYTES = 1 + Long.BYTES;

  /** The request ID of a one-way frame. */
  static final long NO_RESPONSE = 0;

  private final byte code;

  PeerFrameType(int code) {
    this.code = (byte) code;
  }

  byte[] header(long requestId) {
    return ByteBuffer.allocate(HEADER_BYTES).put(code).putLong(requestId).array();
  }

  /** Throws IllegalArgumentException for a type that this version does not support. */
  static PeerFrameType of(byte code) {
    for (PeerFrameType call : values()) {
      if (call.code == code) {
        return call;
      }
    }
    throw new IllegalArgumentException("unknown peer frame type " + code);
  }
}
