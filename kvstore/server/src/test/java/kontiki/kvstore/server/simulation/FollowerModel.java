package kontiki.kvstore.server.simulation;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import kontiki.kvstore.server.peer.FollowerProgress;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/** What the leader's {@link RatisModel} knows about one follower. */
final class FollowerModel implements FollowerProgress {
  /** Stands for the size limit of a request. */
  static final int MAX_ENTRIES = 3;

  final long id;
  private final RatisModel leader;
  private final long electionMillis;
  private final LongSupplier nanoClock;
  private long nextIndex;
  private long matchIndex = -1;
  private long responseNanos;
  private long heartbeatNanos;

  FollowerModel(RatisModel leader, long id, long electionMillis, LongSupplier nanoClock) {
    this.leader = leader;
    this.id = id;
    this.electionMillis = electionMillis;
    this.nanoClock = nanoClock;
    this.nextIndex = leader.log.size();
    this.responseNanos =
        nanoClock.getAsLong() - TimeUnit.MILLISECONDS.toNanos(electionMillis * 3 / 2);
    this.heartbeatNanos = responseNanos;
  }

  boolean hasRespondedRecently() {
    return millisSince(responseNanos) <= electionMillis * 3 / 2;
  }

  void onSnapshotInstalled(long index) {
    matchIndex = index;
    nextIndex = index + 1;
  }

  @Override
  public boolean isRunning() {
    return leader.followers.contains(this);
  }

  @Override
  public boolean hasAppendEntries() {
    return nextIndex < leader.log.size();
  }

  @Override
  public long getHeartbeatWaitTimeMs() {
    return Math.max(
        electionMillis / 2 - millisSince(responseNanos),
        electionMillis / 4 - millisSince(heartbeatNanos));
  }

  @Override
  public long matchIndex() {
    return matchIndex;
  }

  @Override
  public long leaderCommitIndex() {
    return leader.commitIndex;
  }

  @Override
  public int followersNeeded() {
    return leader.voters / 2;
  }

  @Override
  public boolean isVoter() {
    return id <= leader.voters;
  }

  @Override
  public boolean needsSnapshot() {
    return nextIndex <= leader.purgedIndex;
  }

  @Override
  public void markInstalling() {
    throw new AssertionError("the model installs snapshots in one step");
  }

  @Override
  public AppendEntriesRequestProto newRequest(long call, boolean empty, boolean entriesInFlight) {
    var request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(leader.term);
    boolean heartbeat = empty || getHeartbeatWaitTimeMs() <= 0;
    long previous = nextIndex - 1;
    if (leader.termAt(previous) != 0
        && previous >= leader.purgedIndex
        && !(heartbeat && entriesInFlight)) {
      request.setPreviousLog(
          TermIndexProto.newBuilder().setTerm(leader.termAt(previous)).setIndex(previous));
    }
    if (!heartbeat) {
      request.addAllEntries(
          leader.log.subList(
              (int) nextIndex, Math.min(leader.log.size(), (int) nextIndex + MAX_ENTRIES)));
    }
    return request
        .setLeaderCommit(Math.min(leader.commitIndex, RatisModel.commitLimit(request)))
        .build();
  }

  @Override
  public void setNextIndex(long index) {
    nextIndex = index;
  }

  @Override
  public void onSent(AppendEntriesRequestProto request) {
    nextIndex += request.getEntriesCount();
    if (request.getEntriesCount() == 0) {
      heartbeatNanos = nanoClock.getAsLong();
    }
  }

  @Override
  public void onReply(AppendEntriesReplyProto reply, long first, long sentNanos) {
    responseNanos = nanoClock.getAsLong();
    if (reply.getResult() == AppendResult.INCONSISTENCY) {
      long wanted = Math.max(reply.getNextIndex(), first == matchIndex + 1 ? 0 : matchIndex + 1);
      nextIndex = wanted == first ? Math.max(0, first - 1) : wanted;
    } else if (reply.getResult() == AppendResult.NOT_LEADER && reply.getTerm() > leader.term) {
      leader.becomeFollower(reply.getTerm());
    } else if (reply.getMatchIndex() > matchIndex) {
      matchIndex = reply.getMatchIndex();
      nextIndex = Math.max(nextIndex, matchIndex + 1);
      leader.commitMajority();
    }
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - nanos);
  }
}
