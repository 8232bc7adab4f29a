package kontiki.kvstore.server.peer;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a follower to fetch a snapshot while the leader's log lacks the entries that it needs.
 * Thread-safe.
 */
final class SnapshotOffer {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLogAppender.class);

  /** A Ratis follower's error if the offered log starts earlier than in the previous offer. */
  private static final String NOT_ELIGIBLE = "is not eligible, firstAvailableLogIndex";

  private final LogAppender appender;
  private volatile boolean needed;

  // Whether the follower rejects entries because it holds a snapshot from an earlier leader that is
  // not installed yet.
  private volatile boolean installing;

  SnapshotOffer(LogAppender appender) {
    this.appender = appender;
  }

  /** Returns whether the follower needs a snapshot before it can accept entries. */
  boolean isNeeded() {
    return needed;
  }

  /** Records that the follower rejects entries until it has installed a snapshot. */
  void markInstalling() {
    installing = true;
    needed = true;
  }

  /** Sends the offer if the follower needs a snapshot, and waits for the reply. */
  void sendIfNeeded() {
    TermIndex first = installing ? lastApplied() : appender.shouldNotifyToInstallSnapshot();
    needed = first != null;
    if (first != null) {
      send(first);
    }
  }

  /**
   * Returns the position to offer to a follower that is installing a snapshot. A Ratis follower
   * installs a fetched snapshot at the next notification, and only accepts one for a log that
   * starts no earlier than the log it fetched the snapshot for.
   */
  private TermIndex lastApplied() {
    return appender.getServer().getStateMachine().getLastAppliedTermIndex();
  }

  /** Notifies the follower that it must fetch a snapshot. The reply reports its progress. */
  private void send(TermIndex firstInLog) {
    FollowerInfo follower = appender.getFollower();
    InstallSnapshotReplyProto reply;
    try {
      reply =
          appender
              .getServerRpc()
              .installSnapshot(appender.newInstallSnapshotNotificationRequest(firstInLog));
    } catch (IOException e) {
      LOG.debug("{}: cannot send the snapshot notification", appender, e);
      // The follower holds a snapshot fetched for a log that started later than this one.
      installing |= String.valueOf(e.getMessage()).contains(NOT_ELIGIBLE);
      return;
    }
    follower.updateLastRpcResponseTime();
    installing &= reply.getResult() == InstallSnapshotResult.IN_PROGRESS;
    switch (reply.getResult()) {
      case SUCCESS, SNAPSHOT_UNAVAILABLE, SNAPSHOT_EXPIRED ->
          follower.setAttemptedToInstallSnapshot();
      case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
        long installed = reply.getSnapshotIndex();
        LOG.info("event=snapshot-installed follower={} index={}", follower.getId(), installed);
        follower.setSnapshotIndex(installed);
        follower.setAttemptedToInstallSnapshot();
        appender.getLeaderState().onFollowerCommitIndex(follower, installed);
        follower.updateNextIndex(installed + 1);
        // Otherwise an idle leader notices only after a timeout that a new member has caught up.
        appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        if (installed + 1 >= appender.getRaftLog().getStartIndex()) {
          needed = false;
        }
      }
      case NOT_LEADER -> appender.onFollowerTerm(reply.getTerm());
      case IN_PROGRESS -> LOG.debug("{}: follower is fetching a snapshot", appender);
      case CONF_MISMATCH, UNRECOGNIZED ->
          LOG.error("{}: follower cannot install a snapshot: {}", appender, reply.getResult());
    }
  }
}
