package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower. Entries are pipelined: they are sent on the
 * connections' event loop as soon as they are available, without waiting for earlier responses. The
 * thread that Ratis gives each appender only drives heartbeats and checks whether the follower
 * needs a snapshot.
 *
 * <p>The follower is notified of commits promptly. It accepts a commit index only up to what it has
 * on disk, so a notification is sent when entries it has acknowledged become committed. Each index
 * is sent once, and only if no in-flight append already carries it.
 */
final class PeerLogAppender extends LogAppenderBase {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLogAppender.class);

  /** The maximum number of in-flight messages with entries. */
  private static final int MAX_IN_FLIGHT = 16;

  /** The delay of a commit notification to a follower that has no waiting clients. */
  private static final Duration COMMIT_NOTIFY_DELAY = Duration.ofMillis(10);

  private static final Duration RECONNECT_INTERVAL = Duration.ofMillis(100);
  private static final long SNAPSHOT_RETRY_MILLIS = 100;
  private static final long SCHEDULE_SLACK_NANOS = 500_000;

  /**
   * @param first the index of the first entry, or -1 if the message has no entries
   */
  private record SentAppend(long first, Timestamp time) {}

  private final PeerTransportContext network;
  private final long member;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final SnapshotOffer snapshot = new SnapshotOffer(this);

  // Confined to the event loop.
  private final TreeMap<Long, SentAppend> inFlight = new TreeMap<>();
  private final LateHeartbeatDetector heartbeats;
  private final AppendDelay delay = new AppendDelay();
  private long calls;
  private int appendsInFlight;
  // Whether the follower has responded since the last failure. Until it has, messages are not
  // pipelined.
  private boolean responsive;
  // The highest commit index that the follower was sent and could accept.
  private long notifiedCommit = -1;
  private boolean commitPending;
  private long commitPendingSinceNanos;
  private long sendAtNanos = System.nanoTime();
  private long lastReconnectNanos = System.nanoTime() - RECONNECT_INTERVAL.toNanos();

  PeerLogAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      PeerTransportContext network) {
    super(server, state, follower);
    this.network = network;
    this.member = PeerTransport.idOf(follower.getId());
    // Ratis sends a heartbeat after half an election timeout without other messages.
    this.heartbeats =
        new LateHeartbeatDetector(
            TimeUnit.MILLISECONDS.toNanos(server.properties().minRpcTimeoutMs() / 2),
            network.connections().traffic().lateHeartbeats());
  }

  @Override
  public void start() {
    network.commits().add(this, delay);
    super.start();
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    network.commits().remove(this);
    return super.stopAsync();
  }

  @Override
  public long getCallId() {
    return calls;
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  /** Signals that there may be something to send. Cheap; repeated calls are coalesced. */
  @Override
  public void notifyLogAppender() {
    LearnerCatchUpMarker.markIfJoined(getServer(), getLeaderState(), getFollower());
    if (scheduled.compareAndSet(false, true)) {
      network.connections().execute(this::sendPending);
    }
  }

  @Override
  public void run() throws InterruptedException {
    while (isRunning()) {
      snapshot.sendIfNeeded();
      notifyLogAppender();
      getLeaderState().checkHealth(getFollower());
      long wait = Math.max(1, getHeartbeatWaitTimeMs());
      getEventAwaitForSignal()
          .await(
              snapshot.isNeeded() ? Math.min(wait, SNAPSHOT_RETRY_MILLIS) : wait,
              TimeUnit.MILLISECONDS);
    }
  }

  private void sendPending() {
    scheduled.set(false);
    try {
      while (isRunning() && sendNext()) {}
    } catch (RaftLogIOException e) {
      LOG.warn("cannot read the log for {}", this, e);
      getServer().getStateMachine().event().notifyLogFailed(e, null);
    }
  }

  /** Sends one message. Returns false if there is nothing more to send now. */
  private boolean sendNext() throws RaftLogIOException {
    resendTimedOut();
    boolean entries = canSendEntries() && !holdsBackEntries();
    boolean commitOnly = !entries && getHeartbeatWaitTimeMs() > 0 && !shouldReconnect();
    if (commitOnly && !shouldNotifyCommit()) {
      return false;
    }
    long acceptableCommit = acceptableCommitIndex();
    AppendEntriesRequestProto request = newAppendEntriesRequest(++calls, !entries);
    if (request == null) {
      if (hasAppendEntries()) {
        // The entries that the follower needs have been purged from the log.
        getEventAwaitForSignal().signal();
      }
      return false;
    }
    notifiedCommit =
        Math.max(notifiedCommit, Math.min(acceptableCommit, request.getLeaderCommit()));
    commitPending = false;
    // Without a connection, send it as a regular request, which opens one.
    if (commitOnly && network.connections().isWritable(member)) {
      network.connections().sendOneWay(member, PeerFrameType.COMMITTED, request.toByteArray());
    } else {
      send(calls, request);
    }
    return true;
  }

  private boolean canSendEntries() {
    return hasAppendEntries()
        && !snapshot.isNeeded()
        && !needsPurgedEntries()
        && (appendsInFlight == 0 || (responsive && appendsInFlight < MAX_IN_FLIGHT))
        && network.connections().isWritable(member);
  }

  /**
   * Returns whether the log no longer has the follower's next entry. If so, wakes the thread that
   * offers a snapshot.
   */
  private boolean needsPurgedEntries() {
    boolean purged = getFollower().getNextIndex() < getRaftLog().getStartIndex();
    if (purged) {
      getEventAwaitForSignal().signal();
    }
    return purged;
  }

  /** Returns whether the unsent entries can wait. If so, schedules their sending. */
  private boolean holdsBackEntries() {
    if (network.commits().isAwaitedBy(member)) {
      return false;
    }
    int needed = getServer().getRaftConf().getCurrentPeers().size() / 2;
    long remaining = delay.remainingNanos(network.commits().delays(), needed, System.nanoTime());
    if (remaining > 0) {
      sendAfter(remaining);
    }
    return remaining > 0;
  }

  /** Calls {@link #sendPending} after the delay, unless an earlier call is scheduled. */
  private void sendAfter(long nanos) {
    long now = System.nanoTime();
    if (now - sendAtNanos >= 0 || now + nanos - sendAtNanos < -SCHEDULE_SLACK_NANOS) {
      sendAtNanos = now + nanos;
      network.connections().schedule(Duration.ofNanos(nanos), this::sendPending);
    }
  }

  /**
   * Returns whether to send an empty message to trigger a reconnect. This happens periodically
   * while entries are pending, and avoids reading the log for an unreachable follower.
   */
  private boolean shouldReconnect() {
    if (!hasAppendEntries()
        || !inFlight.isEmpty()
        || network.connections().isWritable(member)
        || System.nanoTime() - lastReconnectNanos < RECONNECT_INTERVAL.toNanos()) {
      return false;
    }
    lastReconnectNanos = System.nanoTime();
    return true;
  }

  @Override
  public boolean hasPendingDataRequests() {
    return appendsInFlight > 0;
  }

  /**
   * Returns whether to send the commit index now. Ratis's empty append carries no commit index
   * while entries are in flight. If no client is waiting at the follower, the notification is
   * delayed briefly so that the next entry can carry it.
   */
  private boolean shouldNotifyCommit() {
    if (hasAppendEntries()
        || hasPendingDataRequests()
        || acceptableCommitIndex() <= notifiedCommit) {
      return false;
    }
    long now = System.nanoTime();
    if (!commitPending) {
      commitPending = true;
      commitPendingSinceNanos = now;
    }
    if (network.commits().isAwaitedBy(member)
        || now - commitPendingSinceNanos >= COMMIT_NOTIFY_DELAY.toNanos()) {
      return true;
    }
    sendAfter(commitPendingSinceNanos + COMMIT_NOTIFY_DELAY.toNanos() - now);
    return false;
  }

  private long acceptableCommitIndex() {
    return Math.min(getFollower().getMatchIndex(), getRaftLog().getLastCommittedIndex());
  }

  private void send(long call, AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    long first = count == 0 ? -1 : request.getEntries(0).getIndex();
    inFlight.put(call, new SentAppend(first, Timestamp.currentTime()));
    if (count > 0) {
      appendsInFlight++;
      long last = request.getEntries(count - 1).getIndex();
      getFollower().increaseNextIndex(last + 1);
      boolean voter = getServer().getRaftConf().getPeer(getFollowerId()) != null;
      delay.sent(last, !hasAppendEntries(), voter, System.nanoTime());
    }
    resetHeartbeatTrigger();
    heartbeats.recordSend(System.nanoTime());
    getFollower().updateLastRpcSendTime(count == 0);
    var _ =
        network
            .connections()
            .call(member, PeerFrameType.APPEND, request.toByteArray())
            .whenComplete((response, failure) -> onResponse(call, response, failure));
  }

  private void onResponse(long call, @Nullable ByteBuffer response, @Nullable Throwable failure) {
    SentAppend sent = inFlight.remove(call);
    if (sent == null || !isRunning()) {
      return;
    }
    if (sent.first >= 0) {
      appendsInFlight--;
    }
    try {
      if (response == null) {
        LOG.debug("{}: no response", this, failure);
        resendFrom(sent.first);
        network.connections().schedule(RECONNECT_INTERVAL, this::notifyLogAppender);
      } else {
        handleReply(sent, PeerTransport.parse(response, AppendEntriesReplyProto.parser()));
      }
    } catch (IOException e) {
      LOG.warn("{}: cannot parse the response", this, e);
      resendFrom(sent.first);
    }
  }

  private void handleReply(SentAppend sent, AppendEntriesReplyProto reply) {
    FollowerInfo follower = getFollower();
    follower.updateLastRespondedAppendEntriesSendTime(sent.time);
    follower.updateLastRpcResponseTime();
    responsive = true;
    switch (reply.getResult()) {
      case SUCCESS -> {
        if (sent.first >= 0) {
          delay.acknowledged(
              sent.time.elapsedTime().toLong(TimeUnit.NANOSECONDS), System.nanoTime());
        }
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
      case INCONSISTENCY -> {
        if (sent.first >= 0 && reply.getNextIndex() == sent.first) {
          // The follower requests exactly the entries that it has just rejected.
          snapshot.markInstalling();
          getEventAwaitForSignal().signal();
        }
        clearInFlight();
        follower.setNextIndex(getNextIndexForInconsistency(sent.first, reply.getNextIndex()));
      }
      case UNRECOGNIZED -> LOG.warn("{}: unknown result in {}", this, reply);
    }
    getLeaderState().onAppendEntriesReply(this, reply);
    notifyLogAppender();
  }

  /** Resends everything from a lost message on, as the follower rejects entries after a gap. */
  private void resendFrom(long first) {
    responsive = false;
    long from = first;
    for (SentAppend later : inFlight.values()) {
      if (later.first >= 0 && (from < 0 || later.first < from)) {
        from = later.first;
      }
    }
    clearInFlight();
    if (from >= 0) {
      getFollower().setNextIndex(Math.max(from, getFollower().getMatchIndex() + 1));
    }
  }

  private void clearInFlight() {
    inFlight.clear();
    appendsInFlight = 0;
    delay.failed();
  }

  private void resendTimedOut() {
    Map.Entry<Long, SentAppend> oldest = inFlight.firstEntry();
    if (oldest != null
        && oldest.getValue().time.elapsedTimeMs() > network.limits().response().toMillis()) {
      resendFrom(oldest.getValue().first);
    }
  }
}
