package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower. Entries are pipelined: they are sent on the
 * connections' event loop as soon as they are available, without waiting for earlier responses.
 *
 * <p>The follower is notified of commits promptly. It accepts a commit index only up to what it has
 * on disk, so a notification is sent when entries it has acknowledged become committed. Each index
 * is sent once, and only if no in-flight append already carries it.
 */
public final class FollowerReplicator {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerReplicator.class);

  /** The maximum number of in-flight messages with entries. */
  private static final int MAX_IN_FLIGHT = 16;

  /** The delay of a commit notification to a follower that has no waiting clients. */
  private static final Duration COMMIT_NOTIFY_DELAY = Duration.ofMillis(10);

  private static final Duration RECONNECT_INTERVAL = Duration.ofMillis(100);
  private static final long SCHEDULE_SLACK_NANOS = 500_000;

  /**
   * @param first the index of the first entry, or -1 if the message has no entries
   */
  private record SentAppend(long first, long nanos) {}

  /** The connection to the follower, and its event loop, which all replicators share. */
  public interface Connection extends Executor {
    long nanoTime();

    void schedule(Duration delay, Runnable task);

    /** Returns whether the connection is open and can take more data. */
    boolean isWritable();

    /** Connects if necessary. The future completes in a later task of the event loop. */
    CompletableFuture<ByteBuffer> call(AppendEntriesRequestProto request);

    void sendOneWay(AppendEntriesRequestProto request);
  }

  private final FollowerProgress progress;
  private final Connection connection;
  private final FollowerCommitNotifier commits;
  private final Duration responseTimeout;
  private final long member;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  // Confined to the event loop.
  private final TreeMap<Long, SentAppend> inFlight = new TreeMap<>();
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
  private long sendAtNanos;
  private long lastReconnectNanos;

  public FollowerReplicator(
      long member,
      FollowerProgress progress,
      Connection connection,
      FollowerCommitNotifier commits,
      Duration responseTimeout) {
    this.member = member;
    this.progress = progress;
    this.connection = connection;
    this.commits = commits;
    this.responseTimeout = responseTimeout;
    this.sendAtNanos = connection.nanoTime();
    this.lastReconnectNanos = sendAtNanos - RECONNECT_INTERVAL.toNanos();
  }

  public void start() {
    commits.add(this, delay);
  }

  public void stop() {
    commits.remove(this, delay);
  }

  /** Signals that an entry, a commit or a heartbeat may be due. Thread-safe and cheap. */
  public void wake() {
    if (scheduled.compareAndSet(false, true)) {
      connection.execute(this::sendPending);
    }
  }

  private void sendPending() {
    scheduled.set(false);
    while (progress.isRunning() && sendNext()) {}
  }

  /** Sends one message. Returns false if there is nothing more to send now. */
  private boolean sendNext() {
    resendTimedOut();
    boolean entries = canSendEntries() && !holdsBackEntries();
    boolean commitOnly = !entries && progress.getHeartbeatWaitTimeMs() > 0 && !shouldReconnect();
    if (commitOnly && !shouldNotifyCommit()) {
      return false;
    }
    long acceptableCommit = acceptableCommitIndex();
    AppendEntriesRequestProto request = progress.newRequest(++calls, !entries, appendsInFlight > 0);
    if (request == null) {
      return false;
    }
    notifiedCommit =
        Math.max(notifiedCommit, Math.min(acceptableCommit, request.getLeaderCommit()));
    commitPending = false;
    // Without a connection, send it as a regular request, which opens one.
    if (commitOnly && connection.isWritable()) {
      connection.sendOneWay(request);
    } else {
      send(calls, request);
    }
    return true;
  }

  private boolean canSendEntries() {
    return progress.hasAppendEntries()
        && !progress.needsSnapshot()
        && (appendsInFlight == 0 || (responsive && appendsInFlight < MAX_IN_FLIGHT))
        && connection.isWritable();
  }

  /** Returns whether the unsent entries can wait. If so, schedules their sending. */
  private boolean holdsBackEntries() {
    if (commits.isAwaitedBy(member)) {
      return false;
    }
    int needed = progress.followersNeeded();
    long remaining = delay.remainingNanos(commits.delays(), needed, connection.nanoTime());
    if (remaining > 0) {
      sendAfter(remaining);
    }
    return remaining > 0;
  }

  /** Calls {@link #sendPending} after the delay, unless an earlier call is scheduled. */
  private void sendAfter(long nanos) {
    long now = connection.nanoTime();
    if (now - sendAtNanos >= 0 || now + nanos - sendAtNanos < -SCHEDULE_SLACK_NANOS) {
      sendAtNanos = now + nanos;
      connection.schedule(Duration.ofNanos(nanos), this::sendPending);
    }
  }

  /**
   * Returns whether to send an empty message to trigger a reconnect. This happens periodically
   * while entries are pending, and avoids reading the log for an unreachable follower.
   */
  private boolean shouldReconnect() {
    if (!progress.hasAppendEntries()
        || !inFlight.isEmpty()
        || connection.isWritable()
        || connection.nanoTime() - lastReconnectNanos < RECONNECT_INTERVAL.toNanos()) {
      return false;
    }
    lastReconnectNanos = connection.nanoTime();
    return true;
  }

  /**
   * Returns whether to send the commit index now. Ratis's empty append carries no commit index
   * while entries are in flight. If no client is waiting at the follower, the notification is
   * delayed briefly so that the next entry can carry it.
   */
  private boolean shouldNotifyCommit() {
    if (progress.hasAppendEntries()
        || appendsInFlight > 0
        || acceptableCommitIndex() <= notifiedCommit) {
      return false;
    }
    long now = connection.nanoTime();
    if (!commitPending) {
      commitPending = true;
      commitPendingSinceNanos = now;
    }
    if (commits.isAwaitedBy(member)
        || now - commitPendingSinceNanos >= COMMIT_NOTIFY_DELAY.toNanos()) {
      return true;
    }
    sendAfter(commitPendingSinceNanos + COMMIT_NOTIFY_DELAY.toNanos() - now);
    return false;
  }

  private long acceptableCommitIndex() {
    return Math.min(progress.matchIndex(), progress.leaderCommitIndex());
  }

  private void send(long call, AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    long first = count == 0 ? -1 : request.getEntries(0).getIndex();
    inFlight.put(call, new SentAppend(first, connection.nanoTime()));
    progress.onSent(request);
    if (count > 0) {
      appendsInFlight++;
      long last = request.getEntries(count - 1).getIndex();
      delay.sent(last, !progress.hasAppendEntries(), progress.isVoter(), connection.nanoTime());
    }
    var _ =
        connection
            .call(request)
            .whenComplete((response, failure) -> onResponse(call, response, failure));
  }

  private void onResponse(long call, @Nullable ByteBuffer response, @Nullable Throwable failure) {
    SentAppend sent = inFlight.remove(call);
    if (sent == null || !progress.isRunning()) {
      return;
    }
    if (sent.first >= 0) {
      appendsInFlight--;
    }
    try {
      if (response == null) {
        LOG.debug("{}: no response", progress, failure);
        resendFrom(sent.first);
        connection.schedule(RECONNECT_INTERVAL, this::wake);
      } else {
        handleReply(sent, PeerTransport.parse(response, AppendEntriesReplyProto.parser()));
      }
    } catch (IOException e) {
      LOG.warn("{}: cannot parse the response", progress, e);
      resendFrom(sent.first);
    }
  }

  private void handleReply(SentAppend sent, AppendEntriesReplyProto reply) {
    responsive = true;
    if (reply.getResult() == AppendResult.INCONSISTENCY) {
      if (sent.first >= 0 && reply.getNextIndex() == sent.first) {
        // The follower requests exactly the entries that it has just rejected.
        progress.markInstalling();
      }
      clearInFlight();
    } else if (reply.getResult() == AppendResult.SUCCESS && sent.first >= 0) {
      long now = connection.nanoTime();
      delay.acknowledged(now - sent.nanos, now);
    }
    progress.onReply(reply, sent.first, sent.nanos);
    wake();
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
      progress.setNextIndex(Math.max(from, progress.matchIndex() + 1));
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
        && connection.nanoTime() - oldest.getValue().nanos > responseTimeout.toNanos()) {
      resendFrom(oldest.getValue().first);
    }
  }
}
