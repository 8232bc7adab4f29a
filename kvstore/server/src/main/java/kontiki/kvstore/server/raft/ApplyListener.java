package kontiki.kvstore.server.raft;

import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.MvccStore;

/** Receives state machine events. All methods are called on the apply thread and must not block. */
public interface ApplyListener {
  /**
   * @param nanos how long the entry took to apply
   */
  void applied(Entry entry, Applied applied, long nanos);

  /** Called when the store has been replaced by a snapshot from another member. */
  void onStoreReplaced(MvccStore store);

  /** Called when this member is the leader and has applied all previously committed entries. */
  void onLeaderReady();

  /** Called when another member is the leader, or there is no leader. */
  void onNotLeader();

  /** Called when the disk has failed or the state is corrupt. The process must exit. */
  void fault(Throwable failure);
}
