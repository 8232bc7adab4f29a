package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import kontiki.base.metrics.Histogram;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.server.peer.FollowerCommitNotifier;
import kontiki.kvstore.server.peer.PeerConnectionPool;
import kontiki.kvstore.server.peer.PeerRpc;
import kontiki.kvstore.server.peer.PeerTraffic;
import kontiki.kvstore.server.peer.PeerTransportContext;
import kontiki.kvstore.server.raft.checkpoint.CheckpointProvider;
import kontiki.kvstore.server.raft.checkpoint.SnapshotCatchUpTracker;
import kontiki.kvstore.server.raft.checkpoint.SnapshotMetrics;
import kontiki.kvstore.server.raft.health.CallbackProber;
import kontiki.kvstore.server.raft.health.HealthMonitor;
import kontiki.kvstore.server.raft.proposal.EntrySubmitter;
import kontiki.kvstore.server.raft.proposal.ProposalForwarder;
import kontiki.kvstore.server.raft.proposal.ProposalResult;
import kontiki.kvstore.server.raft.proposal.Proposer;
import kontiki.kvstore.server.raft.proposal.ProposerLimits;
import kontiki.kvstore.server.raft.read.AppliedIndexTracker;
import kontiki.kvstore.server.raft.read.ReadIndex;
import kontiki.kvstore.server.raft.read.VoterConfiguration;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import kontiki.kvstore.server.raft.storage.LogWatermark;
import kontiki.kvstore.server.raft.storage.MemberDisks;
import kontiki.kvstore.server.raft.storage.RaftLogVerifier;
import kontiki.kvstore.server.raft.storage.StoreDirectory;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ExitUtils;

/**
 * This member's Raft node. Runs Ratis, the state machine, the {@link Proposer} and the {@link
 * ReadIndex}, and serves requests from other members. Thread-safe.
 */
public final class RaftNode implements AutoCloseable, EntrySubmitter, ReadIndex.Cluster {
  static {
    // Otherwise Ratis exits the process itself, without an error message for the operator.
    ExitUtils.disableSystemExit();
  }

  private final RaftNodeConfig setup;
  private final RaftGroupIds groupIds;
  private final RaftGroup group;
  private final EmptyMemberJoinCheck newMemberGate;
  private final Proposer proposer;
  private final ReadIndex reads;
  private final StoreStateMachine stateMachine;
  private final RaftServer server;
  private final LocalRaftClient local;
  private final FollowerCommitNotifier commits = new FollowerCommitNotifier(System::nanoTime);
  private final PeerConnectionPool connections;
  private final PeerClient peerClient;
  private final CheckpointProvider checkpoints;
  private final SnapshotCatchUpTracker catchUpTracker =
      new SnapshotCatchUpTracker(System::nanoTime);
  private final PeerRequestHandler requestHandler;
  private final Histogram engineWrites = Histogram.seconds(Histogram.exponentialBuckets(0.001, 14));
  private final SnapshotMetrics snapshotMetrics = new SnapshotMetrics();
  private final RaftLogTracker log;
  private final MemberDisks disks;
  private final RaftLogTruncator truncator;
  private final SnapshotDownloader downloader = new SnapshotDownloader(this);
  private final ProposalForwarder forwarder;
  private final RaftGroupAdmin members;
  private final RatisLeaderFailureActions failover;
  private final LeaderFailureDetector failureDetector;
  private final LeaderTimeoutDetector timeoutDetector;
  private final HealthMonitor health;
  private final CallbackProber callbacks;

  /**
   * @param peerHandler handles non-Raft requests about leases and membership; may block
   */
  public RaftNode(
      RaftNodeConfig setup, ApplyListener listener, Function<PeerMessage, byte[]> peerHandler)
      throws IOException {
    this.setup = setup;
    this.groupIds = RaftGroupIds.read(setup.directory(), setup.ids().clusterId());
    this.group = setup.group(groupIds.current());
    this.newMemberGate = new EmptyMemberJoinCheck(setup.directory());
    Path raftDirectory = setup.directory().resolve("raft");
    this.checkpoints =
        new CheckpointProvider(setup.directory().resolve("checkpoints"), listener::fault);
    this.requestHandler = new PeerRequestHandler(this, checkpoints, catchUpTracker, peerHandler);
    ProposerLimits limits = ProposerLimits.DEFAULT;
    this.proposer = new Proposer(this, limits, setup.clock(), TaskScheduler.system());
    AppliedIndexTracker applied = new AppliedIndexTracker();
    this.reads =
        new ReadIndex(
            this,
            applied,
            new ReadIndex.Limits(setup.raft().election(), limits.retryDelay(), limits.timeout()),
            TaskScheduler.system());
    this.connections =
        new PeerConnectionPool(
            setup.ids().memberId(), setup.outgoingIdentity(), setup.raft().peerLimits());
    this.peerClient = new PeerClient(connections, groupIds.current());
    PeerTransportContext network =
        new PeerTransportContext(
            setup.endpoint(),
            setup.raft().peerLimits(),
            groupIds.current(),
            setup.ids().memberId(),
            connections,
            commits,
            new PeerTransportContext.Handlers(
                requestHandler, this::respondToFormerGroup, this::onPeerDisconnected),
            new PeerTransportContext.Elections(
                newMemberGate::isConfirmed, () -> health().mayCampaign(), this::beforeVote),
            setup.background());
    StoreDirectory files =
        new StoreDirectory(
            setup.directory(), setup.rocks(), setup.ids(), engineWrites, listener::fault);
    this.stateMachine =
        new StoreStateMachine(files, proposer, applied, commits, listener, this::fetchSnapshot);
    this.forwarder =
        new ProposalForwarder(
            peerClient::request,
            this::role,
            limits.retryDelay(),
            limits.timeout(),
            TaskScheduler.system());
    Path logDirectory = RaftGroupIds.storageDirectory(setup.directory(), groupIds.current());
    boolean first = !Files.exists(logDirectory.resolve("current"));
    Path watermarkFile = StoreDirectory.watermarkFile(setup.directory());
    if (first && LogWatermark.read(watermarkFile) != LogWatermark.NONE) {
      throw CorruptionErrors.missingLog(raftDirectory);
    }
    this.log =
        new RaftLogTracker(
            watermarkFile,
            RaftGroupMemberId.valueOf(self(), group.getGroupId()).toString(),
            this::division,
            () -> store().state(),
            stateMachine.logBytes());
    this.disks = new MemberDisks(setup.directory(), raftDirectory);
    this.truncator =
        new RaftLogTruncator(
            this,
            stateMachine,
            () -> division().getRaftLog(),
            logDirectory.resolve("current"),
            setup.raft());
    Duration election = setup.raft().election();
    this.health =
        new HealthMonitor(
            new RatisHealthActions(this, this::ratisRole, election), log.latency(), election);
    this.callbacks = new CallbackProber(this::termOf, System::nanoTime, election);
    this.server =
        RaftServer.newBuilder()
            .setServerId(self())
            .setGroup(group)
            .setStateMachine(stateMachine)
            .setProperties(RatisProperties.of(raftDirectory, setup.raft()))
            .setParameters(PeerRpc.parameters(network))
            .setOption(first ? RaftStorage.StartupOption.FORMAT : RaftStorage.StartupOption.RECOVER)
            .build();
    this.local = new LocalRaftClient(server, group.getGroupId());
    this.members =
        new RaftGroupAdmin(setup.ids().memberId(), group.getGroupId(), server, peerClient);
    this.failover =
        new RatisLeaderFailureActions(
            this::role,
            members::votingMembers,
            health::mayCampaign,
            setup.ids().memberId(),
            group.getGroupId(),
            server,
            peerClient);
    this.timeoutDetector = new LeaderTimeoutDetector(failover, election);
    this.failureDetector =
        new LeaderFailureDetector(
            failover, LeaderFailureDetector.Limits.DEFAULT, setup.background());
  }

  public void start() throws IOException {
    RaftLogVerifier.verifyVote(
        RaftGroupIds.storageDirectory(setup.directory(), groupIds.current()).resolve("current"));
    server.start();
    RatisPauseMonitor.stop(server);
    stateMachine.logBytes().startAfter(division().getRaftLog().getNextIndex() - 1);
    Thread.ofPlatform().name("leader-timeout").daemon().start(timeoutDetector::run);
    health.start();
    proposer.start();
  }

  public Proposer proposer() {
    return proposer;
  }

  public ReadIndex reads() {
    return reads;
  }

  /** Returns the gate that decides whether this member may participate in Raft. */
  public EmptyMemberJoinCheck newMemberGate() {
    return newMemberGate;
  }

  /** Returns the API for reading and changing the group's membership. */
  public RaftGroupAdmin members() {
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

  public RaftLogTracker log() {
    return log;
  }

  public RaftLogTruncator truncator() {
    return truncator;
  }

  public MemberDisks disks() {
    return disks;
  }

  public SnapshotMetrics snapshotMetrics() {
    return snapshotMetrics;
  }

  public MvccStore store() {
    return stateMachine.store();
  }

  public HealthMonitor health() {
    return health;
  }

  /** A member that a stalled disk has left behind reports no leader, so that its clients move. */
  @Override
  public RaftStatus role() {
    RaftStatus role = ratisRole();
    return health.isLeftBehind() ? new RaftStatus(role.term(), 0, role.self(), false) : role;
  }

  private RaftStatus ratisRole() {
    DivisionInfo info = info();
    RaftPeerId leader = info.getLeaderId();
    return new RaftStatus(
        info.getCurrentTerm(),
        leader == null ? 0 : RaftMember.idOf(leader),
        setup.ids().memberId(),
        info.isLeader() && info.isLeaderReady());
  }

  @Override
  public VoterConfiguration voters() {
    return members.voters();
  }

  /** Returns the index of the last entry known to be committed. */
  @Override
  public long commitIndex() {
    return division().getRaftLog().getLastCommittedIndex();
  }

  /** Returns whether a member that is fetching a snapshot needs the log. Called periodically. */
  boolean needsLog(long caughtUpIndex) {
    return catchUpTracker.needLog(caughtUpIndex, members::commitIndexOf, checkpoints::close);
  }

  /** Stops keeping the log and checkpoints for the members that are fetching a snapshot. */
  void abandonFetches() {
    catchUpTracker.clear().forEach(checkpoints::close);
  }

  public long appliedIndex() {
    return info().getLastAppliedIndex();
  }

  @Override
  public CompletableFuture<ProposalResult> submit(byte[] entry, RaftStatus role) {
    return role.leader() == role.self()
        ? append(entry, role.term())
        : forwarder.forward(entry, role);
  }

  @Override
  public CompletableFuture<Long> termOf(long member) {
    return peerClient.request(member, new PeerMessage.GetTerm()).thenApply(ByteBuffer::getLong);
  }

  @Override
  public CompletableFuture<Long> fetchReadIndex(long leader) {
    return peerClient
        .request(leader, new PeerMessage.GetReadIndex())
        .thenApply(ByteBuffer::getLong);
  }

  /** Sends a request to another member. The future fails if there is no response. */
  public CompletableFuture<ByteBuffer> request(long member, PeerMessage message) {
    return peerClient.request(member, message);
  }

  /** Requests this member's status from whichever member listens at another member's address. */
  public CompletableFuture<ByteBuffer> requestStatusAt(long member) {
    return peerClient.requestAt(
        member, new PeerMessage.GetMembershipStatus(setup.ids().memberId()));
  }

  /** Returns the executor for blocking work. */
  public Executor background() {
    return setup.background();
  }

  @Override
  public void close() throws IOException {
    health.close();
    failureDetector.close();
    timeoutDetector.close();
    stateMachine.markClosing();
    proposer.close();
    reads.close();
    RatisBindFailureCleanup.close(server, group.getGroupId());
    server.close();
    connections.close();
    stateMachine.close();
    log.close();
  }

  /** Completes during {@link #close}, when the store is closed but the log is still open. */
  public CompletableFuture<Void> storeClosed() {
    return stateMachine.closed();
  }

  private RaftPeerId self() {
    return RaftPeerId.valueOf(RaftMember.peerName(setup.ids().memberId()));
  }

  private DivisionInfo info() {
    return division().getInfo();
  }

  private RaftServer.Division division() {
    return LocalRaftClient.division(server, group.getGroupId());
  }

  MemberProgress progressFor(long sender) {
    return health.progress(
        failover.isCold(setup.ids().memberId()), callbacks.isUnreachable(sender));
  }

  /** Returns whether a member's address refuses connections. Blocks briefly. */
  boolean refusesConnections(long member) {
    return failover.refusesConnections(member);
  }

  /** Records that a client of the given member is waiting for commits. */
  void markAwaitedBy(long member) {
    commits.markAwaitedBy(member);
  }

  /**
   * Asks the leader to notify this member of every commit immediately for the next second, because
   * local clients are watching.
   */
  public void subscribeToCommits() {
    RaftStatus role = role();
    if (role.hasLeader() && role.leader() != role.self()) {
      var _ = peerClient.request(role.leader(), new PeerMessage.SubscribeCommits());
    }
  }

  /** Appends an entry to the local log if this member is the leader in the given term. */
  CompletableFuture<ProposalResult> append(byte[] entry, long term) {
    return local.append(division(), entry, term);
  }

  /**
   * The members that --force-new-cluster left behind may only learn that they were removed, whether
   * or not the member table knows them. A joining member (ID 0) gets no response, because it would
   * adopt the former group ID.
   */
  private Optional<byte[]> respondToFormerGroup(long groupId, ByteBuffer request) {
    boolean isRemoved =
        (groupId == setup.ids().clusterId() || groupIds.former().contains(groupId))
            && PeerMessage.decode(request) instanceof PeerMessage.GetMembershipStatus status
            && status.member() != 0;
    return isRemoved ? Optional.of(MembershipStatus.REMOVED.encode()) : Optional.empty();
  }

  private void beforeVote() {
    newMemberGate.awaitConfirmation(setup.raft().election());
  }

  private void onPeerDisconnected() {
    failureDetector.connectionClosed();
  }

  private CompletableFuture<TermIndex> fetchSnapshot(long leader, StoreDirectory files) {
    return requestHandler.runBlocking(() -> downloader.download(leader, files));
  }
}
