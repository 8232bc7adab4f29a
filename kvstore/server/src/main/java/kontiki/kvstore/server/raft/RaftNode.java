package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.server.peer.Commits;
import kontiki.kvstore.server.peer.PeerConnections;
import kontiki.kvstore.server.peer.PeerNetwork;
import kontiki.kvstore.server.peer.PeerRpc;
import kontiki.kvstore.server.peer.PeerTraffic;
import kontiki.kvstore.server.telemetry.Histogram;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's Raft node. Runs Ratis, the state machine, the {@link Proposer} and the {@link
 * ReadIndex}, and serves requests from other members. Thread-safe.
 */
public final class RaftNode implements AutoCloseable, Route, ReadIndex.Cluster {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  static {
    // Otherwise Ratis exits the process itself, without an error message for the operator.
    ExitUtils.disableSystemExit();
  }

  private static final Duration SNAPSHOT_REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /** A follower that is at most this many entries behind counts as caught up. */
  private static final long ON_THEIR_WAY = 100;

  private final RaftSetup setup;
  private final RaftGroup group;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final Newcomer newcomer;
  private final Proposer proposer;
  private final ReadIndex reads;
  private final StoreStateMachine stateMachine;
  private final RaftServer server;
  private final Commits commits = new Commits();
  private final PeerConnections connections;
  private final PeerLink link;
  private final Checkpoints checkpoints;
  private final Latecomers latecomers = new Latecomers(System::nanoTime);
  private final PeerAnswers answers;
  private final Histogram engineWrites = Histogram.seconds(Histogram.doubling(0.001, 14));
  private final ReachedIndex reached;
  private final long reachedBefore;
  private final WrittenLog written = new WrittenLog();
  private final Forwarder forwarder;
  private final GroupMembers members;
  private final PeerPorts ports;
  private final LeaderLoss leaderLoss;

  /**
   * @param questions handles non-Raft requests about leases and membership; may block
   */
  public RaftNode(RaftSetup setup, ApplyListener listener, Function<PeerMessage, byte[]> questions)
      throws IOException {
    this.setup = setup;
    this.group = setup.group();
    this.newcomer = new Newcomer(setup.directory());
    Path raftDirectory = setup.directory().resolve("raft");
    this.checkpoints = new Checkpoints(setup.directory().resolve("checkpoints"), listener::fault);
    this.answers = new PeerAnswers(this, checkpoints, latecomers, questions);
    this.proposer = new Proposer(this, setup.limits(), setup.clock());
    AppliedIndex applied = new AppliedIndex();
    this.reads =
        new ReadIndex(
            this,
            applied,
            new ReadIndex.Limits(
                setup.raft().election(), setup.limits().retryDelay(), setup.limits().timeout()));
    this.connections =
        new PeerConnections(setup.ids().memberId(), setup.identity(), setup.raft().peerLimits());
    this.link = new PeerLink(connections, setup.ids().clusterId());
    PeerNetwork network =
        new PeerNetwork(
            setup.listen(),
            setup.identity(),
            setup.raft().peerLimits(),
            setup.ids().clusterId(),
            setup.ids().memberId(),
            connections,
            commits,
            answers,
            this::peerLeft,
            newcomer::isProven,
            this::voted,
            setup.background());
    StoreFiles files =
        new StoreFiles(
            setup.directory(), setup.rocks(), setup.ids(), engineWrites, listener::fault);
    this.stateMachine =
        new StoreStateMachine(files, proposer, applied, commits, listener, this::fetch);
    this.forwarder =
        new Forwarder(link::ask, this::role, setup.limits().retryDelay(), setup.limits().timeout());
    Path logDirectory = raftDirectory.resolve(group.getGroupId().getUuid().toString());
    boolean first = !Files.exists(logDirectory.resolve("current"));
    Path reachedFile = StoreFiles.reached(setup.directory());
    this.reachedBefore = ReachedIndex.read(reachedFile);
    if (first && reachedBefore != ReachedIndex.NONE) {
      throw Damage.lostLog(raftDirectory);
    }
    this.reached = ReachedIndex.open(reachedFile);
    this.server =
        RaftServer.newBuilder()
            .setServerId(self())
            .setGroup(group)
            .setStateMachine(stateMachine)
            .setProperties(RatisProperties.of(raftDirectory, setup.raft()))
            .setParameters(PeerRpc.over(network))
            .setOption(first ? RaftStorage.StartupOption.FORMAT : RaftStorage.StartupOption.RECOVER)
            .build();
    this.members = new GroupMembers(setup.ids().memberId(), group.getGroupId(), server, link);
    this.ports =
        new PeerPorts(
            this::role, members::voting, setup.ids().memberId(), group.getGroupId(), server, link);
    this.leaderLoss = new LeaderLoss(ports, LeaderLoss.Limits.DEFAULT, setup.background());
  }

  public void start() throws IOException {
    server.start();
    proposer.start();
  }

  public Proposer proposer() {
    return proposer;
  }

  public ReadIndex reads() {
    return reads;
  }

  /** Returns the gate that decides whether this member may participate in Raft. */
  public Newcomer newcomer() {
    return newcomer;
  }

  /** Returns the API for reading and changing the group's membership. */
  public GroupMembers members() {
    return members;
  }

  /** Returns the traffic counters for each peer. */
  public PeerTraffic traffic() {
    return connections.traffic();
  }

  /** Returns the latency histogram of storage engine writes. */
  public Histogram engineWrites() {
    return engineWrites;
  }

  /** Returns the latency histogram of log syncs. */
  public Histogram logSyncs() {
    return RatisMeters.logSyncs(RaftGroupMemberId.valueOf(self(), group.getGroupId()).toString());
  }

  public MvccStore store() {
    return stateMachine.store();
  }

  @Override
  public Role role() {
    DivisionInfo info = info();
    RaftPeerId leader = info.getLeaderId();
    return new Role(
        info.getCurrentTerm(),
        leader == null ? 0 : RaftMember.idOf(leader),
        setup.ids().memberId(),
        info.isLeader() && info.isLeaderReady());
  }

  @Override
  public Voters voters() {
    return members.voters();
  }

  /** Returns the index of the last entry known to be committed. */
  @Override
  public long commitIndex() {
    return division().getRaftLog().getLastCommittedIndex();
  }

  /**
   * Records how much of the committed log is on the local disk, so that lost entries can be
   * detected later. Called periodically by one thread.
   */
  public void noteReached() {
    RaftLog log = division().getRaftLog();
    try {
      reached.note(Math.min(log.getFlushIndex(), log.getLastCommittedIndex()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the raft log watermark", e);
    }
  }

  /** Returns the bytes written to the log since the first call. Must be called periodically. */
  public long writtenBytes() {
    return written.bytes(division().getRaftLog());
  }

  /**
   * Returns whether the log must be retained for a member that is fetching a snapshot. Called
   * periodically.
   */
  public boolean needsLog() {
    long near = appliedIndex() - Math.max(setup.raft().keptEntries(), ON_THEIR_WAY);
    return latecomers.needLog(near, members::committedBy, checkpoints::close);
  }

  /** Returns the index of the first entry still in the log. */
  public long firstLogIndex() {
    return division().getRaftLog().getStartIndex();
  }

  public long appliedIndex() {
    return info().getLastAppliedIndex();
  }

  /**
   * Returns whether this member has applied everything that was committed when it last ran. Until
   * then its view of the cluster may be stale. Without a quorum it never recovers.
   */
  public boolean hasRecovered() {
    return appliedIndex() >= reachedBefore;
  }

  @Override
  public CompletableFuture<Fate> submit(byte[] entry, Role role) {
    return role.leader() == role.self()
        ? append(entry, role.term())
        : forwarder.forward(entry, role);
  }

  @Override
  public CompletableFuture<Long> termOf(long member) {
    return link.ask(member, new PeerMessage.Term()).thenApply(ByteBuffer::getLong);
  }

  @Override
  public CompletableFuture<Long> askLeader(long leader) {
    return link.ask(leader, new PeerMessage.Confirm()).thenApply(ByteBuffer::getLong);
  }

  /** Sends a request to another member. The future fails if there is no response. */
  public CompletableFuture<ByteBuffer> ask(long member, PeerMessage message) {
    return link.ask(member, message);
  }

  /** Returns the executor for blocking work. */
  public Executor background() {
    return setup.background();
  }

  /**
   * Flushes the applied state to disk and lets Ratis compact its log. Completes with whether that
   * succeeded, which it does not while a follower needs the log. May be slow.
   */
  public CompletableFuture<Boolean> flush() {
    if (needsLog()) {
      return CompletableFuture.completedFuture(false);
    }
    TermIndex flushed = stateMachine.flush();
    LOG.debug("storage engine flushed index={}", flushed.getIndex());
    SnapshotManagementRequest request =
        SnapshotManagementRequest.newCreate(
            clientId,
            self(),
            group.getGroupId(),
            calls.incrementAndGet(),
            SNAPSHOT_REQUEST_TIMEOUT.toMillis(),
            1);
    return reply(() -> server.snapshotManagementAsync(request))
        .handle((reply, failure) -> failure == null && reply.isSuccess());
  }

  @Override
  public void close() throws IOException {
    leaderLoss.close();
    stateMachine.closing();
    proposer.close();
    reads.close();
    RefusedStart.close(server, group.getGroupId());
    server.close();
    connections.close();
    stateMachine.close();
    reached.close();
  }

  private RaftPeerId self() {
    return RaftPeerId.valueOf(RaftMember.peerName(setup.ids().memberId()));
  }

  private DivisionInfo info() {
    return division().getInfo();
  }

  private RaftServer.Division division() {
    try {
      return server.getDivision(group.getGroupId());
    } catch (IOException e) {
      throw new IllegalStateException("the raft group is closed", e);
    }
  }

  /** Returns whether a member's address refuses connections. Blocks briefly. */
  boolean refuses(long member) {
    return ports.refused(member);
  }

  /** Records that a client of the given member is waiting for commits. */
  void awaitedBy(long member) {
    commits.awaitedBy(member);
  }

  /**
   * Asks the leader to notify this member of every commit immediately for the next second, because
   * local clients are watching.
   */
  public void listen() {
    Role role = role();
    if (role.hasLeader() && role.leader() != role.self()) {
      var unused = link.ask(role.leader(), new PeerMessage.Listening());
    }
  }

  /** Appends an entry to the local log if this member is the leader in the given term. */
  CompletableFuture<Fate> append(byte[] entry, long term) {
    DivisionInfo info = info();
    if (!info.isLeader() || !info.isLeaderReady() || info.getCurrentTerm() != term) {
      return CompletableFuture.completedFuture(Fate.NOT_PROPOSED);
    }
    ProposalMessage message = new ProposalMessage(entry);
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(self())
            .setGroupId(group.getGroupId())
            .setCallId(calls.incrementAndGet())
            .setMessage(message)
            .setType(RaftClientRequest.writeRequestType())
            .build();
    // Submit to the division directly. The server would hand the request to another thread and
    // wait.
    return reply(
            () -> ((RaftClientAsynchronousProtocol) division()).submitClientRequestAsync(request))
        .handle((reply, failure) -> {
          if (failure == null && reply.isSuccess()) {
            return Fate.COMMITTED;
          }
          return message.mayBeInLog() ? Fate.UNKNOWN : Fate.NOT_PROPOSED;
        });
  }

  private void voted() {
    newcomer.awaitProof(setup.raft().election());
    stateMachine.syncVote();
  }

  private void peerLeft() {
    leaderLoss.connectionClosed();
  }

  private CompletableFuture<TermIndex> fetch(long leader, StoreFiles files) {
    return answers.blocking(() -> {
      List<Long> others =
          members.view().all().stream()
              .filter(member -> member != leader && member != setup.ids().memberId())
              .toList();
      new CheckpointFetch(link::ask, leader, others).into(files.newIncoming());
      return files.incoming();
    });
  }

  @FunctionalInterface
  interface Request {
    CompletableFuture<RaftClientReply> send() throws IOException;
  }

  /** Sends a request and converts a synchronous failure into a failed future. */
  static CompletableFuture<RaftClientReply> reply(Request request) {
    try {
      return request.send();
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
