package kontiki.kvstore.server.simulation;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import kontiki.kvstore.server.peer.AppendReceiver;
import kontiki.kvstore.server.peer.FollowerCommitNotifier;
import kontiki.kvstore.server.peer.FollowerReplicator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/** Gives a {@link RatisModel} its timers, its disk and the real {@link FollowerReplicator}s. */
final class SimulatedRaftServer implements RatisModel.Listener {
  static final Duration ELECTION = Duration.ofMillis(200);

  final RatisModel model;
  final FollowerCommitNotifier commits;
  private final SimulatedMember member;
  private final SimulatedProcess process;
  private final SimulationClock clock;
  private final SimulatedNetwork network;
  private final SafetyChecker safety;
  private final List<FollowerReplicator> replicators = new ArrayList<>();
  private final AppendReceiver appends = new AppendReceiver();
  private long lastContact;
  private long diskStalledUntil;
  private boolean syncing;
  private int votes;

  SimulatedRaftServer(
      ReplicationSimulation simulation, SimulatedMember member, RatisModel.Disk disk) {
    this.member = member;
    this.process = member.process;
    this.clock = simulation.clock;
    this.network = simulation.network;
    this.safety = simulation.safety;
    this.model = new RatisModel(member.id, simulation.voters, disk, this);
    this.commits = new FollowerCommitNotifier(process::nanoTime);
    startElectionTimer();
  }

  void stallDisk(long nanos) {
    diskStalledUntil = clock.now() + nanos;
  }

  private void startElectionTimer() {
    long timeout = ELECTION.toNanos() + clock.upToMillis(ELECTION.toMillis() / 2);
    process.after(
        timeout,
        () -> {
          if (clock.now() - lastContact >= timeout) {
            if (!model.isLeader()) {
              campaign();
            } else if (model.followers.stream()
                    .filter(f -> f.isVoter() && f.hasRespondedRecently())
                    .count()
                < model.voters / 2) {
              model.becomeFollower(model.term);
            }
          }
          startElectionTimer();
        });
  }

  /** Starts an election without a pre-vote, as after a leadership transfer. */
  void campaign() {
    if (model.id > model.voters) {
      return;
    }
    model.becomeCandidate();
    long term = model.term;
    TermIndex last = model.last();
    votes = 0;
    onVote(term, true);
    for (long voter = 1; voter <= model.voters; voter++) {
      if (voter != model.id) {
        call(
            voter,
            other -> other.raft.vote(model.id, term, last),
            granted -> onVote(term, granted));
      }
    }
  }

  private boolean vote(long candidate, long term, TermIndex last) {
    boolean granted = model.requestVote(candidate, term, last);
    if (granted) {
      lastContact = clock.now();
    }
    return granted;
  }

  private void onVote(long term, boolean granted) {
    if (granted && model.term == term && ++votes == model.voters / 2 + 1) {
      lastContact = clock.now();
      safety.onElected(model);
      model.becomeLeader(network.members.size(), ELECTION.toMillis(), process::nanoTime);
      for (FollowerModel follower : model.followers) {
        var replicator =
            new FollowerReplicator(
                follower.id,
                follower,
                new PeerLink(follower.id),
                commits,
                ELECTION.multipliedBy(2));
        replicators.add(replicator);
        replicator.start();
        driveHeartbeats(follower, replicator);
      }
    }
  }

  private void driveHeartbeats(FollowerModel follower, FollowerReplicator replicator) {
    if (!follower.isRunning()) {
      return;
    }
    if (follower.needsSnapshot()) {
      long term = model.term;
      var entries = List.copyOf(model.log.subList(0, (int) model.commitIndex + 1));
      call(
          follower.id,
          other -> other.installSnapshot(model.id, term, entries),
          installed -> {
            if (installed && follower.needsSnapshot()) {
              follower.onSnapshotInstalled(entries.size() - 1L);
              replicator.wake();
            }
          });
    }
    replicator.wake();
    process.after(
        Math.max(1, follower.getHeartbeatWaitTimeMs()) * SimulationClock.MILLISECOND,
        () -> driveHeartbeats(follower, replicator));
  }

  /** A lost message counts as a rejection. */
  private void call(long to, Predicate<SimulatedMember> request, Consumer<Boolean> onResponse) {
    clock.checkSucceeds(
        network
            .call(model.id, to, other -> CompletableFuture.completedFuture(request.test(other)))
            .exceptionally(_ -> false)
            .thenAccept(onResponse));
  }

  private CompletableFuture<ByteBuffer> receive(long from, AppendEntriesRequestProto request) {
    if (request.getLeaderTerm() >= model.term) {
      lastContact = clock.now();
    }
    clock.trace(
        "%d receives an append: term=%d previous=%d entries=%d commit=%d",
        model.id,
        request.getLeaderTerm(),
        request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1,
        request.getEntriesCount(),
        request.getLeaderCommit());
    return appends
        .receive(request, checked -> model.appendEntries(from, checked))
        .thenApply(reply -> ByteBuffer.wrap(reply.toByteArray()));
  }

  @Override
  public void onAppended(int index) {
    safety.onAppended(model, index);
    replicators.forEach(FollowerReplicator::wake);
    if (!syncing) {
      syncing = true;
      process.handOff(this::sync);
    }
  }

  private void sync() {
    int writes = model.unsyncedWrites();
    syncing = writes > 0;
    if (syncing) {
      process.after(
          Math.max(diskStalledUntil - clock.now(), clock.upToMillis(3)),
          () -> {
            model.sync(writes);
            sync();
          });
    }
  }

  @Override
  public void onCommitted() {
    safety.onCommitted(model);
    replicators.forEach(FollowerReplicator::wake);
    member.onCommitted();
  }

  @Override
  public void onLeaderChanged() {
    member.onLeaderChanged();
  }

  @Override
  public void onSteppedDown() {
    replicators.forEach(FollowerReplicator::stop);
    replicators.clear();
    member.onSteppedDown();
  }

  private final class PeerLink implements FollowerReplicator.Connection {
    private final long to;

    PeerLink(long to) {
      this.to = to;
    }

    @Override
    public long nanoTime() {
      return process.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
      process.handOff(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      process.after(delay.toNanos(), task);
    }

    @Override
    public boolean isWritable() {
      return network.isOpen(model.id, to);
    }

    @Override
    public CompletableFuture<ByteBuffer> call(AppendEntriesRequestProto request) {
      return network.call(model.id, to, other -> other.raft.receive(model.id, request));
    }

    @Override
    public void sendOneWay(AppendEntriesRequestProto request) {
      network.sendOneWay(
          model.id, to, other -> clock.checkSucceeds(other.raft.receive(model.id, request)));
    }
  }
}
