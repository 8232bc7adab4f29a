package kontiki.kvstore.server.failpoint;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * A point on the write path where a failure can be injected. Where etcd has the same step, the name
 * matches its gofail point. A failpoint does nothing unless armed through {@link Failpoints}.
 */
public enum Failpoint {
  RAFT_BEFORE_APPEND("raftBeforeAppend", "the leader has an entry that is not in its log yet"),
  RAFT_BEFORE_SAVE("raftBeforeSave", "entries are in the log but not synced"),
  RAFT_BEFORE_FOLLOWER_SEND(
      "raftBeforeFollowerSend", "a follower has synced entries but not acknowledged them"),
  BEFORE_COMMIT("beforeCommit", "an entry is on disk on a majority but not applied"),
  AFTER_COMMIT("afterCommit", "an entry is applied but no response is sent"),
  AFTER_ACKNOWLEDGE("afterAcknowledge", "the responses are sent"),
  BEFORE_FLUSH("beforeFlush", "the storage engine is about to flush"),
  AFTER_FLUSH("afterFlush", "the storage engine has flushed but Ratis is not notified"),
  RAFT_BEFORE_PURGE("raftBeforePurge", "Ratis is about to delete old log files"),
  RAFT_AFTER_PURGE("raftAfterPurge", "Ratis has started deleting old log files"),
  SNAP_BEFORE_SEND("snapBeforeSend", "a checkpoint is created for a follower but not sent"),
  SNAP_DURING_SEND("snapDuringSend", "a checkpoint chunk is about to be sent"),
  SNAP_AFTER_SEND("snapAfterSend", "the follower has received the whole checkpoint"),
  RAFT_BEFORE_SAVE_SNAP(
      "raftBeforeSaveSnap", "a follower has fetched a checkpoint but not committed it"),
  RAFT_AFTER_SAVE_SNAP("raftAfterSaveSnap", "the checkpoint is committed but not in use"),
  RAFT_BEFORE_APPLY_SNAP(
      "raftBeforeApplySnap", "the log is truncated but the checkpoint is not open"),
  RAFT_AFTER_APPLY_SNAP(
      "raftAfterApplySnap", "the checkpoint is in use and the old state is still open"),
  SNAP_DURING_SWAP("snapDuringSwap", "the old state has no readers and is about to be deleted"),
  COMPACT_BEFORE_COMMIT_BATCH("compactBeforeCommitBatch", "a compaction batch is about to run"),
  COMPACT_AFTER_COMMIT_BATCH(
      "compactAfterCommitBatch", "a compaction batch is written to the storage engine"),
  FORCE_AFTER_MARK("forceAfterMark", "--force-new-cluster is recorded but nothing has changed"),
  FORCE_BEFORE_FLUSH(
      "forceBeforeFlush", "the log is applied and the other members are removed, in memory"),
  FORCE_AFTER_FLUSH("forceAfterFlush", "the single-member state is on disk"),
  FORCE_BEFORE_SWITCH("forceBeforeSwitch", "the new Raft group is prepared but not in use"),
  FORCE_AFTER_SWITCH(
      "forceAfterSwitch", "the new Raft group is in use and the old log still exists");

  private final String label;
  private final String description;

  Failpoint(String label, String description) {
    this.label = label;
    this.description = description;
  }

  /** Returns the name used on the command line, such as {@code raftBeforeSave}. */
  public String label() {
    return label;
  }

  /** Returns which steps have and have not completed at this point. */
  public String description() {
    return description;
  }

  /** Throws an IllegalArgumentException that lists all failpoints if the label is unknown. */
  static Failpoint of(String label) {
    return Arrays.stream(values())
        .filter(point -> point.label.equals(label))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown failpoint '"
                    + label
                    + "'; valid failpoints are "
                    + Arrays.stream(values())
                        .map(Failpoint::label)
                        .collect(Collectors.joining(", "))));
  }
}
