package kontiki.kvstore.server.peer;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;

/** Ratis' side of the replication to one follower, as a {@link FollowerReplicator} uses it. */
public interface FollowerProgress {
  /** Returns false once this member has stopped replicating to the follower. */
  boolean isRunning();

  /** Returns whether the log has entries from the follower's next index on. */
  boolean hasAppendEntries();

  /** Returns the milliseconds until a heartbeat is due. */
  long getHeartbeatWaitTimeMs();

  long matchIndex();

  long leaderCommitIndex();

  /** Returns the number of followers that a commit needs beside the leader. */
  int followersNeeded();

  boolean isVoter();

  /** Returns whether the follower cannot accept entries before it has installed a snapshot. */
  boolean needsSnapshot();

  /** Records that the follower rejects entries until it has installed a snapshot. */
  void markInstalling();

  /**
   * Returns a request at the next index, or null if the entries cannot be read.
   *
   * @param empty whether to omit entries; they are also omitted if a heartbeat is due
   * @param entriesInFlight if so, an empty request has no previous entry
   */
  @Nullable AppendEntriesRequestProto newRequest(long call, boolean empty, boolean entriesInFlight);

  void setNextIndex(long index);

  /** Records a request that expects a response, and moves the next index past its entries. */
  void onSent(AppendEntriesRequestProto request);

  /**
   * Updates the follower's indexes. The leader may then commit entries or step down.
   *
   * @param first the index of the request's first entry, or -1
   */
  void onReply(AppendEntriesReplyProto reply, long first, long sentNanos);
}
