package kontiki.kvstore.server.raft;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import kontiki.kvstore.server.raft.checkpoint.CheckpointManifest;
import kontiki.kvstore.server.raft.proposal.ProposalResult;
import kontiki.kvstore.server.raft.read.ReadIndex;

/**
 * A non-Raft request between members, sent over the same mutually authenticated port. The encoding
 * is a 1-byte type, then fixed-size numbers (8 bytes each, big-endian), then raw bytes.
 */
public sealed interface PeerMessage {
  /**
   * Appends the entry if the recipient is the leader in this term. Response: a one-byte {@link
   * ProposalResult}.
   */
  record Forward(long term, ByteBuffer entry) implements PeerMessage {}

  /** Response (8 bytes): the TTL in seconds, 0 for an unknown lease, or -1 if not the leader. */
  record LeaseRenew(long id) implements PeerMessage {}

  /** Response (8 bytes): milliseconds, -1 for an unknown lease, or -2 if not the leader. */
  record LeaseRemaining(long id) implements PeerMessage {}

  /** Creates a checkpoint of the recipient's state. Response: {@link CheckpointManifest}. */
  record CheckpointOpen() implements PeerMessage {}

  /** The response has up to {@code length} bytes, or none at the end of the file. */
  record CheckpointRead(long checkpoint, int file, long offset, int length)
      implements PeerMessage {}

  /** The sender has the whole checkpoint and is about to install it. The response is empty. */
  record CheckpointClose(long checkpoint) implements PeerMessage {}

  /** Requests the recipient's current term. Response: 8 bytes. */
  record GetTerm() implements PeerMessage {}

  /**
   * Requests an index that covers all acknowledged writes. Response: 8 bytes, see {@link
   * ReadIndex#confirmedIndex}.
   */
  record GetReadIndex() implements PeerMessage {}

  /** Checks whether a member's address refuses connections. Response: one byte, 1 if it does. */
  record ProbeMember(long member) implements PeerMessage {}

  /** Also reports that the member is running. Response: {@link MembershipStatus}. */
  record GetMembershipStatus(long member) implements PeerMessage {}

  /** Takes effect if the recipient is the leader. The membership package encodes the response. */
  record ChangeMembers(ByteBuffer change) implements PeerMessage {}

  /** Requests the recipient's applied index. Response: {@link MemberProgress}. */
  record GetAppliedIndex() implements PeerMessage {}

  /** Requests the recipient's checksum at a revision. The corruption check encodes the response. */
  record DataChecksum(long revision) implements PeerMessage {}

  /** Reports that the sender has clients waiting for every commit. The response is empty. */
  record SubscribeCommits() implements PeerMessage {}

  /**
   * Reports that the sender is fetching a snapshot, so the recipient must retain its log. The
   * response is empty.
   */
  record FetchingSnapshot(boolean done) implements PeerMessage {}

  default byte[] encode() {
    return switch (this) {
      case Forward m -> {
        ByteBuffer entry = m.entry.duplicate();
        yield ByteBuffer.allocate(9 + entry.remaining())
            .put((byte) 1)
            .putLong(m.term)
            .put(entry)
            .array();
      }
      case LeaseRenew m -> numbers(2, m.id);
      case LeaseRemaining m -> numbers(3, m.id);
      case CheckpointOpen _ -> numbers(4);
      case CheckpointRead m -> numbers(5, m.checkpoint, m.file, m.offset, m.length);
      case CheckpointClose m -> numbers(6, m.checkpoint);
      case GetTerm _ -> numbers(7);
      case GetReadIndex _ -> numbers(8);
      case ProbeMember m -> numbers(9, m.member);
      case GetMembershipStatus m -> numbers(10, m.member);
      case ChangeMembers m -> {
        ByteBuffer change = m.change.duplicate();
        yield ByteBuffer.allocate(1 + change.remaining()).put((byte) 11).put(change).array();
      }
      case GetAppliedIndex _ -> numbers(12);
      case DataChecksum m -> numbers(13, m.revision);
      case SubscribeCommits _ -> numbers(14);
      case FetchingSnapshot m -> numbers(15, m.done ? 1 : 0);
    };
  }

  /** Throws IllegalArgumentException for a malformed message or an unknown type. */
  static PeerMessage decode(ByteBuffer in) {
    try {
      return read(in);
    } catch (BufferUnderflowException | ArithmeticException e) {
      throw new IllegalArgumentException("malformed peer message", e);
    }
  }

  private static PeerMessage read(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case 1 -> new Forward(in.getLong(), in.slice());
      case 2 -> new LeaseRenew(in.getLong());
      case 3 -> new LeaseRemaining(in.getLong());
      case 4 -> new CheckpointOpen();
      case 5 ->
          new CheckpointRead(
              in.getLong(),
              Math.toIntExact(in.getLong()),
              in.getLong(),
              Math.toIntExact(in.getLong()));
      case 6 -> new CheckpointClose(in.getLong());
      case 7 -> new GetTerm();
      case 8 -> new GetReadIndex();
      case 9 -> new ProbeMember(in.getLong());
      case 10 -> new GetMembershipStatus(in.getLong());
      case 11 -> new ChangeMembers(in.slice());
      case 12 -> new GetAppliedIndex();
      case 13 -> new DataChecksum(in.getLong());
      case 14 -> new SubscribeCommits();
      case 15 -> new FetchingSnapshot(in.getLong() != 0);
      // Release 1.1.0 sends type 16, so a new message must not use that number.
      default -> throw new IllegalArgumentException("unknown peer message type " + kind);
    };
  }

  private static byte[] numbers(int kind, long... numbers) {
    ByteBuffer out = ByteBuffer.allocate(1 + Long.BYTES * numbers.length).put((byte) kind);
    for (long number : numbers) {
      out.putLong(number);
    }
    return out.array();
  }
}
