package kontiki.kvstore.server.peer;

import java.util.Comparator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link FollowerProgress} on Ratis. It sends no entries itself. */
public abstract class RatisFollowerProgress extends LogAppenderBase implements FollowerProgress {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLogAppender.class);

  // Confined to the replicator's event loop.
  private long lastCall;
  private boolean entriesInFlight;

  protected RatisFollowerProgress(
      RaftServer.Division server, LeaderState state, FollowerInfo follower) {
    super(server, state, follower);
  }

  @Override
  public long getCallId() {
    return lastCall;
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  @Override
  public boolean hasPendingDataRequests() {
    return entriesInFlight;
  }

  @Override
  public boolean hasAppendEntries() {
    return super.hasAppendEntries();
  }

  @Override
  public long matchIndex() {
    return getFollower().getMatchIndex();
  }

  @Override
  public long leaderCommitIndex() {
    return getRaftLog().getLastCommittedIndex();
  }

  @Override
  public int followersNeeded() {
    return getServer().getRaftConf().getCurrentPeers().size() / 2;
  }

  @Override
  public boolean isVoter() {
    return getServer().getRaftConf().getPeer(getFollowerId()) != null;
  }

  @Override
  public @Nullable AppendEntriesRequestProto newRequest(
      long call, boolean empty, boolean entriesInFlight) {
    this.lastCall = call;
    this.entriesInFlight = entriesInFlight;
    try {
      AppendEntriesRequestProto request = newAppendEntriesRequest(call, empty);
      if (request == null && hasAppendEntries()) {
        // The entries that the follower needs have been purged from the log.
        getEventAwaitForSignal().signal();
      }
      return request;
    } catch (RaftLogIOException e) {
      LOG.warn("cannot read the log for {}", this, e);
      getServer().getStateMachine().event().notifyLogFailed(e, null);
      return null;
    }
  }

  @Override
  public void setNextIndex(long index) {
    getFollower().setNextIndex(index);
  }

  @Override
  public void onSent(AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    if (count > 0) {
      getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
    }
    resetHeartbeatTrigger();
    getFollower().updateLastRpcSendTime(count == 0);
  }

  @Override
  public void onReply(AppendEntriesReplyProto reply, long first, long sentNanos) {
    FollowerInfo follower = getFollower();
    follower.updateLastRespondedAppendEntriesSendTime(Timestamp.valueOf(sentNanos));
    follower.updateLastRpcResponseTime();
    switch (reply.getResult()) {
      case SUCCESS -> {
        getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
        if (follower.updateMatchIndex(reply.getMatchIndex())) {
          follower.updateNextIndex(reply.getMatchIndex() + 1);
          getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
      }
      case NOT_LEADER -> {
        if (onFollowerTerm(reply.getTerm())) {
          return;
        }
      }
      case INCONSISTENCY -> setNextIndex(getNextIndexForInconsistency(first, reply.getNextIndex()));
      case UNRECOGNIZED -> LOG.warn("{}: unknown result in {}", this, reply);
    }
    getLeaderState().onAppendEntriesReply(this, reply);
  }
}
