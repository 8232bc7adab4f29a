package kontiki.kvstore.server.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;
import kontiki.kvstore.server.peer.FollowerCommitNotifier;
import kontiki.kvstore.server.raft.proposal.Proposer;
import kontiki.kvstore.server.raft.read.AppliedIndexTracker;
import kontiki.kvstore.server.raft.storage.LogBytesCounter;
import kontiki.kvstore.server.raft.storage.RaftLogVerifier;
import kontiki.kvstore.server.raft.storage.StoreDirectory;
import kontiki.kvstore.server.telemetry.RatisThreadNames;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts the {@link MvccStore} to Ratis. Ratis calls {@link #applyTransaction} in log order on one
 * thread. Each call is one storage engine write, and completes the requests waiting on this member.
 * The flushed storage engine state serves as the Raft snapshot, so nothing is written twice.
 */
final class StoreStateMachine extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(StoreStateMachine.class);

  private final StoreDirectory files;
  private final ApplyListener listener;
  private final Proposer proposer;
  private final AppliedIndexTracker applied;
  private final FollowerCommitNotifier commits;
  private final BiFunction<Long, StoreDirectory, CompletableFuture<TermIndex>> fetch;
  private final LogBytesCounter logBytes = new LogBytesCounter();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile @Nullable MvccStore store;
  private volatile @Nullable Path log;
  // True from startup until a deliberate shutdown. While it is true, any stop is a fault.
  private volatile boolean serving;
  // The position of a downloaded snapshot, and whether it should replace the local state.
  private volatile @Nullable TermIndex fetched;
  private volatile boolean shouldReplace;
  private volatile CompletableFuture<Void> installed = CompletableFuture.completedFuture(null);
  // The position flushed to disk, and the position reported to Ratis.
  private volatile TermIndex flushed = TermIndex.valueOf(0, -1);
  private volatile TermIndex snapshot = flushed;

  /**
   * @param fetch downloads a snapshot from the member with the given ID
   */
  StoreStateMachine(
      StoreDirectory files,
      Proposer proposer,
      AppliedIndexTracker applied,
      FollowerCommitNotifier commits,
      ApplyListener listener,
      BiFunction<Long, StoreDirectory, CompletableFuture<TermIndex>> fetch) {
    this.files = files;
    this.proposer = proposer;
    this.applied = applied;
    this.commits = commits;
    this.listener = listener;
    this.fetch = fetch;
  }

  LogBytesCounter logBytes() {
    return logBytes;
  }

  MvccStore store() {
    MvccStore open = store;
    if (open == null) {
      throw new StoreClosedException();
    }
    return open;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    super.initialize(server, groupId, storage);
    VoteFile.install(storage, listener::fault);
    files.clean();
    getLifeCycle().startAndTransition(this::open);
    Path current = storage.getStorageDir().getCurrentDir().toPath();
    log = current;
    files.checkLog(current, flushed.getIndex());
    serving = true;
  }

  private void open() throws IOException {
    MvccStore opened = files.open();
    StoreState state = opened.state();
    TermIndex last = TermIndex.valueOf(state.appliedTerm(), state.appliedIndex());
    setLastAppliedTermIndex(last);
    synchronized (this) {
      store = opened;
      flushed = last;
      snapshot = last;
    }
    listener.onStoreReplaced(opened);
    applied.advance(last.getIndex());
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext context) {
    Failpoints.hit(Failpoint.RAFT_BEFORE_APPEND);
    if (context.getClientRequest() != null
        && context.getClientRequest().getMessage() instanceof ProposalMessage proposal) {
      proposal.markAppending();
    }
    return context;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext context) {
    RatisThreadNames.renameCurrent();
    commits.notifyAppenders();
    LogEntryProto log = Objects.requireNonNull(context.getLogEntry());
    logBytes.applied(log);
    long index = log.getIndex();
    long term = log.getTerm();
    runOrFault(() -> {
      MvccStore open = store();
      if (index > open.state().appliedIndex()) {
        apply(open, index, term, log.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
      }
      updateLastAppliedTermIndex(term, index);
    });
    applied.advance(index);
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  /** Reports any failure as a fault, so that the member exits. Ratis would just stop silently. */
  private void runOrFault(Step step) {
    try {
      step.run();
    } catch (IOException e) {
      fault(e);
      throw new UncheckedIOException(e);
    } catch (RuntimeException | Error e) {
      fault(e);
      throw e;
    }
  }

  private void fault(Throwable failure) {
    if (serving) {
      listener.fault(failure);
    }
  }

  private void apply(MvccStore open, long index, long term, ByteBuffer data) {
    long startNanos = System.nanoTime();
    ByteString bytes = UnsafeByteOperations.unsafeWrap(data);
    Entry.Origin origin = Entry.originOf(bytes);
    Entry ours = proposer.claim(origin);
    Entry entry = ours == null ? Entry.decode(bytes) : ours;
    Failpoints.hit(Failpoint.BEFORE_COMMIT);
    Applied done = open.apply(index, term, entry, ours != null);
    Failpoints.hit(Failpoint.AFTER_COMMIT);
    listener.applied(entry, done, System.nanoTime() - startNanos);
    proposer.applied(origin, term, done.outcomes());
    Failpoints.hit(Failpoint.AFTER_ACKNOWLEDGE);
  }

  /** Called before Ratis syncs its log up to this index. */
  @Override
  public CompletableFuture<Void> flush(long logIndex) {
    RatisThreadNames.renameCurrent();
    Failpoints.hit(Failpoint.RAFT_BEFORE_SAVE);
    return super.flush(logIndex);
  }

  /** Called for Ratis-internal log entries. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    commits.notifyAppenders();
    runOrFault(() -> {
      MvccStore open = store();
      if (index > open.state().appliedIndex()) {
        open.skip(index, term);
      }
      proposer.applied(term);
      updateLastAppliedTermIndex(term, index);
    });
    applied.advance(index);
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    if (!member.getPeerId().equals(leader)) {
      listener.onNotLeader();
    }
    proposer.wake();
  }

  /** After a failed write, Ratis only logs an error, and leaves the file of the members empty. */
  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
    File file = Objects.requireNonNull(log).resolve("raft-meta.conf").toFile();
    if (file.exists() && file.length() == 0) {
      var failure = new IOException("cannot write " + file + ": check the disk's free space");
      listener.fault(failure);
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void notifyLeaderReady() {
    listener.onLeaderReady();
    proposer.wake();
  }

  /**
   * Handles a log failure. Ratis does not report a failure to start a new segment. Only the next
   * entry fails, with the same exception as for an unreadable entry.
   *
   * @param failedEntry the entry that could not be written
   */
  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
    if (failedEntry == null && cause instanceof RaftLogIOException) {
      // An entry could not be read back: it has been purged, or its segment is corrupt.
      Thread.ofVirtual().start(this::checkLogForCorruption);
      return;
    }
    listener.fault(cause);
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
    onStopped();
  }

  private void onStopped() {
    if (serving) {
      EtcdMemberStartException damage = RaftLogVerifier.findCorruption(Objects.requireNonNull(log));
      fault(
          damage == null
              ? new IllegalStateException(
                  "raft has stopped; see the earlier log messages for the cause")
              : damage);
    }
  }

  private void checkLogForCorruption() {
    EtcdMemberStartException damage = RaftLogVerifier.findCorruption(Objects.requireNonNull(log));
    if (damage != null) {
      listener.fault(damage);
    }
  }

  /** Marks the shutdown as deliberate, so that Ratis stopping is not a fault. */
  void markClosing() {
    serving = false;
  }

  /** Flushes the storage engine and returns the last durable position. */
  TermIndex flush() {
    MvccStore open = store();
    StoreState state = open.state();
    Failpoints.hit(Failpoint.BEFORE_FLUSH);
    open.engine().flush();
    Failpoints.hit(Failpoint.AFTER_FLUSH);
    TermIndex now = TermIndex.valueOf(state.appliedTerm(), state.appliedIndex());
    synchronized (this) {
      // A snapshot may have been installed in the meantime.
      if (now.compareTo(flushed) > 0) {
        flushed = now;
      }
    }
    return now;
  }

  /** Returns the index that {@link #flush} has made durable. The log may be purged up to it. */
  @Override
  public long takeSnapshot() {
    Failpoints.hit(Failpoint.RAFT_BEFORE_PURGE);
    synchronized (this) {
      snapshot = flushed;
      return snapshot.getIndex();
    }
  }

  long snapshotIndex() {
    return snapshot.getIndex();
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    TermIndex latest = snapshot;
    return latest.getIndex() < 0 ? null : new FlushedState(latest);
  }

  private record FlushedState(TermIndex termIndex) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return termIndex;
    }

    @Override
    public List<FileInfo> getFiles() {
      return List.of();
    }
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    long leader =
        Long.parseUnsignedLong(
            role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8(), 16);
    LOG.info("behind the leader's log, fetching a snapshot first={}", firstInLog.getIndex());
    // Wait for the previous install. Ratis would drop a second snapshot while the first is not
    // installed yet.
    return installed
        .thenCompose(_ -> fetch.apply(leader, files))
        .thenApply(state -> {
          fetched = state;
          return state;
        });
  }

  /**
   * Makes the fetched snapshot the current state, because Ratis is about to purge its log up to it.
   * Ratis may call this long after the download, when this member has already advanced further
   * through its log.
   */
  @Override
  public void pause() {
    if (getLifeCycleState() != LifeCycle.State.RUNNING) {
      return;
    }
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
    installed = new CompletableFuture<>();
    TermIndex ready = fetched;
    fetched = null;
    shouldReplace = ready != null && ready.getIndex() > store().state().appliedIndex();
    if (shouldReplace) {
      runOrFault(files::installIncoming);
    }
  }

  /** Resumes with the current state. Runs on the apply thread. */
  @Override
  public void reinitialize() {
    runOrFault(shouldReplace ? this::replace : this::keepCurrentState);
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
    installed.complete(null);
  }

  /** Switches to the fetched snapshot. The old state remains valid for its readers. */
  private void replace() throws IOException {
    Failpoints.hit(Failpoint.RAFT_BEFORE_APPLY_SNAP);
    MvccStore old = store();
    open();
    Failpoints.hit(Failpoint.RAFT_AFTER_APPLY_SNAP);
    old.close();
    proposer.stateReplaced();
    LOG.info("installed a snapshot from the leader index={}", flushed.getIndex());
  }

  /**
   * Flushes the local state instead, because Ratis resumes after what it sees as the latest
   * snapshot.
   */
  private void keepCurrentState() {
    snapshot = flush();
    LOG.info(
        "ignoring a fetched snapshot that is older than the local state index={}",
        flushed.getIndex());
  }

  /** Ratis also closes the state machine when Ratis itself has failed. */
  @Override
  public void close() {
    onStopped();
    MvccStore open = store;
    if (open != null) {
      open.close();
    }
    closed.complete(null);
  }

  CompletableFuture<Void> closed() {
    return closed.copy();
  }
}
