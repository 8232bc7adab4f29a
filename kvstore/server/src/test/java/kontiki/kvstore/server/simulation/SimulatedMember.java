package kontiki.kvstore.server.simulation;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.raft.proposal.EntrySubmitter;
import kontiki.kvstore.server.raft.proposal.ProposalDeduplicator;
import kontiki.kvstore.server.raft.proposal.ProposalForwarder;
import kontiki.kvstore.server.raft.proposal.ProposalResult;
import kontiki.kvstore.server.raft.proposal.Proposer;
import kontiki.kvstore.server.raft.proposal.ProposerLimits;
import kontiki.kvstore.server.raft.read.AppliedIndexTracker;
import kontiki.kvstore.server.raft.read.ReadIndex;
import kontiki.kvstore.server.raft.read.VoterConfiguration;
import kontiki.kvstore.server.scheduling.PollDriver;
import kontiki.kvstore.server.watch.WatchHub;
import kontiki.kvstore.server.watch.WatchLimits;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** One run of a member: the real components, connected as in RaftNode and StoreStateMachine. */
final class SimulatedMember implements EntrySubmitter, ReadIndex.Cluster {
  static final Duration TIMEOUT = Duration.ofMillis(1_400);
  private static final Duration RETRY = Duration.ofMillis(20);
  // The limits are small, so that short schedules reach them.
  private static final ProposerLimits PROPOSER =
      new ProposerLimits(16, 1 << 20, 3, 8, 1 << 20, 6, TIMEOUT, RETRY);
  private static final WatchLimits WATCH =
      new WatchLimits(3, 100, 150, 100, 1 << 20, Duration.ofMillis(700));

  final long id;
  final SimulatedProcess process;
  final SimulatedRaftServer raft;
  final Proposer proposer;
  final ReadIndex reads;
  final Lessor lessor;
  final WatchHub hub;
  private final ReplicationSimulation simulation;
  private final RatisModel model;
  private final ProposalForwarder forwarder;
  private final ProposalDeduplicator deduplicator = new ProposalDeduplicator();
  private final AppliedIndexTracker applied = new AppliedIndexTracker();
  private final Map<Long, CompletableFuture<ProposalResult>> submitted = new TreeMap<>();
  private final PollDriver applier;
  private final MvccStore store;
  private boolean ready;

  /**
   * @param flushedIndex the applied index that the store had on disk
   */
  SimulatedMember(
      ReplicationSimulation simulation, long id, RatisModel.Disk disk, long flushedIndex) {
    this.simulation = simulation;
    this.id = id;
    process = new SimulatedProcess(simulation.clock);
    raft = new SimulatedRaftServer(simulation, this, disk);
    model = raft.model;
    store = new MvccStore(new SingleThreadEngine(), new HeaderIds(1, id));
    proposer =
        new Proposer(
            this, PROPOSER, () -> Instant.EPOCH.plusNanos(simulation.clock.now()), process);
    forwarder = new ProposalForwarder(this::forward, this::role, RETRY, TIMEOUT, process);
    reads =
        new ReadIndex(
            this,
            applied,
            new ReadIndex.Limits(SimulatedRaftServer.ELECTION, RETRY, TIMEOUT),
            process);
    lessor =
        new Lessor(
            process,
            (lease, term) -> proposer.proposeAsLeader(new Command.LeaseExpire(lease), term),
            proposer::proposeAsLeader,
            false);
    hub = new WatchHub(WATCH, store.ids(), () -> store, process);
    applier = process.newDriver("apply", this::applyNext);
    model.commitIndex = flushedIndex;
    loadState(flushedIndex);
    proposer.start();
    lessor.start();
    hub.start();
    applier.start();
  }

  StoreState state() {
    return store.state();
  }

  @Override
  public RaftStatus role() {
    return new RaftStatus(model.term, model.leader, id, ready);
  }

  @Override
  public VoterConfiguration voters() {
    return new VoterConfiguration(
        LongStream.rangeClosed(1, model.voters).boxed().toList(), List.of());
  }

  @Override
  public long commitIndex() {
    return model.commitIndex;
  }

  @Override
  public CompletableFuture<Long> termOf(long member) {
    return simulation.network.call(
        id, member, other -> CompletableFuture.completedFuture(other.model.term));
  }

  @Override
  public CompletableFuture<Long> fetchReadIndex(long leader) {
    return simulation.network.call(
        id,
        leader,
        other -> {
          other.raft.commits.markAwaitedBy(id);
          return other.reads.confirmedIndex();
        });
  }

  @Override
  public CompletableFuture<ProposalResult> submit(byte[] entry, RaftStatus role) {
    return role.leader() == id ? append(entry, role.term()) : forwarder.forward(entry, role);
  }

  private CompletableFuture<ByteBuffer> forward(long leader, PeerMessage message) {
    var forward = (PeerMessage.Forward) message;
    ByteString entry = ByteString.copyFrom(forward.entry());
    return simulation.network.call(
        id,
        leader,
        other -> {
          other.raft.commits.markAwaitedBy(id);
          simulation.clock.trace(
              "%d receives a proposal: from=%d term=%d", leader, id, forward.term());
          return other
              .deduplicator
              .accept(
                  other.role(),
                  Entry.originOf(entry),
                  () -> other.append(entry.toByteArray(), forward.term()))
              .thenApply(result -> ByteBuffer.wrap(new byte[] {result.code()}));
        });
  }

  private CompletableFuture<ProposalResult> append(byte[] entry, long term) {
    if (!ready || model.term != term) {
      return CompletableFuture.completedFuture(ProposalResult.NOT_PROPOSED);
    }
    var result = new CompletableFuture<ProposalResult>();
    // The term can change between the check above and Ratis' append.
    process.handOff(() -> {
      if (ready) {
        submitted.put((long) model.log.size(), result);
        model.append(RatisModel.entry(model.term, model.log.size(), entry));
      } else {
        result.complete(ProposalResult.NOT_PROPOSED);
      }
    });
    return result;
  }

  void onCommitted() {
    applier.wake();
  }

  void onLeaderChanged() {
    if (!model.isLeader()) {
      lessor.demote();
    }
    proposer.wake();
  }

  void onSteppedDown() {
    ready = false;
    submitted.values().forEach(result -> result.complete(ProposalResult.UNKNOWN));
    submitted.clear();
  }

  boolean installSnapshot(long from, long term, List<LogEntryProto> entries) {
    boolean accepted = model.installSnapshot(from, term, entries);
    long index = entries.size() - 1L;
    if (accepted && index > state().appliedIndex()) {
      simulation.clock.trace("%d installs a snapshot: index=%d", id, index);
      simulation.safety.count("snapshots");
      loadState(index);
      proposer.stateReplaced();
    }
    return accepted;
  }

  /** Advances the store without notifying the components of each entry. */
  private void loadState(long index) {
    while (state().appliedIndex() < index) {
      LogEntryProto log = nextEntry();
      simulation.safety.onApplied(
          log.hasStateMachineLogEntry()
              ? store.apply(log.getIndex(), log.getTerm(), Entry.decode(data(log)), false)
              : store.skip(log.getIndex(), log.getTerm()));
    }
    hub.replaced(state().revision());
    applied.advance(index);
  }

  private long applyNext() {
    if (state().appliedIndex() < model.commitIndex) {
      LogEntryProto log = nextEntry();
      raft.commits.notifyAppenders();
      if (log.hasStateMachineLogEntry()) {
        applyCommands(log);
      } else {
        applyFirstOfTerm(log);
      }
      applied.advance(log.getIndex());
    }
    return state().appliedIndex() < model.commitIndex ? 0 : PollDriver.UNTIL_WOKEN;
  }

  private void applyCommands(LogEntryProto log) {
    ByteString data = data(log);
    Entry ours = proposer.claim(Entry.originOf(data));
    Entry entry = ours == null ? Entry.decode(data) : ours;
    Applied done = store.apply(log.getIndex(), log.getTerm(), entry, ours != null);
    simulation.safety.onApplied(done);
    hub.applied(done);
    lessor.applied(done.leases());
    proposer.applied(entry.origin(), log.getTerm(), done.outcomes());
    var result = submitted.remove(log.getIndex());
    if (result != null) {
      result.complete(ProposalResult.COMMITTED);
    }
  }

  private void applyFirstOfTerm(LogEntryProto log) {
    if (model.isLeader() && log.getTerm() == model.term) {
      ready = true;
      try (StoreView view = store.view()) {
        lessor.promote(model.term, view.leases(), view.leaseCheckpoints());
      }
      proposer.wake();
    }
    simulation.safety.onApplied(store.skip(log.getIndex(), log.getTerm()));
    proposer.applied(log.getTerm());
  }

  private LogEntryProto nextEntry() {
    return model.log.get((int) state().appliedIndex() + 1);
  }

  private static ByteString data(LogEntryProto log) {
    return ByteString.copyFrom(log.getStateMachineLogEntry().getLogData().toByteArray());
  }
}
