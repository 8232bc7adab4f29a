package kontiki.kvstore.server;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.server.auth.AuthInterceptor;
import kontiki.kvstore.server.auth.TokenProvider;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.front.CompactionWorker;
import kontiki.kvstore.server.front.DeletionSpace;
import kontiki.kvstore.server.front.EtcdRequestLimits;
import kontiki.kvstore.server.front.GarbageReclaimer;
import kontiki.kvstore.server.front.LeaderMonitor;
import kontiki.kvstore.server.front.LeaseService;
import kontiki.kvstore.server.front.SpaceAlarm;
import kontiki.kvstore.server.front.SpaceQuota;
import kontiki.kvstore.server.lease.LeaseIdGenerator;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.membership.MembershipReconciler;
import kontiki.kvstore.server.memory.ClientMemory;
import kontiki.kvstore.server.memory.LeaseMemory;
import kontiki.kvstore.server.metrics.StoreMetrics;
import kontiki.kvstore.server.peer.PeerEndpoint;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftNodeConfig;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import kontiki.kvstore.server.raft.storage.StorageRewriter;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import kontiki.kvstore.server.watch.WatchHub;
import kontiki.pki.transport.TlsIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft node of a member, and everything that runs beside it whether or not clients are served.
 * Started and closed once.
 */
final class MemberComponents {
  private static final Logger LOG = LoggerFactory.getLogger(MemberComponents.class);

  private static final int NO_LEADER_ELECTION_TIMEOUTS = 3;

  private final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();

  // Large reads would occupy the carriers of all virtual threads, which are not preempted. Watch
  // and lease requests would then wait for them.
  final ExecutorService scans =
      Executors.newFixedThreadPool(
          Runtime.getRuntime().availableProcessors(),
          Thread.ofPlatform().name("range-", 1).daemon().factory());

  final StoreMetrics meters = new StoreMetrics();
  final DataDirectory directory;
  final TokenProvider tokens;
  final EtcdRequestLimits limits;
  final ClientMemory memory;
  final RaftNode node;
  final WatchHub hub;
  final Lessor lessor;
  final LeaseService leases;
  final AuthInterceptor authInterceptor;
  final SpaceQuota quota;
  final CompactionWorker compaction;
  final LeaderMonitor leaderMonitor;
  final MembershipReconciler membership;
  final CorruptionCheck corruption;

  private final EtcdConfig config;
  private final SpaceAlarm spaceAlarm;
  private final StorageRewriter rewriter;
  private final EtcdPeriodicTasks housekeeping;

  /**
   * The member's identities for connections with its peers, and the source of its users' tokens.
   */
  record Credentials(TlsIdentity peer, TlsIdentity outgoing, TokenProvider tokens) {}

  MemberComponents(
      EtcdConfig config,
      OpenedMember member,
      Credentials credentials,
      InstantSource clock,
      Consumer<Throwable> onFault)
      throws IOException {
    this.config = config;
    this.directory = member.directory();
    this.tokens = credentials.tokens();
    long id = member.self().getID();
    this.limits =
        new EtcdRequestLimits(
            config.limits().maxRequestBytes(),
            config.limits().maxTxnOps(),
            config.minLeaseTtlSeconds(),
            config.raft().election().multipliedBy(NO_LEADER_ELECTION_TIMEOUTS),
            config.limits().maxRangeBytes());
    this.memory = ClientMemory.forHeap(limits.maxRangeBytes());
    var dispatcher = new ApplyEventDispatcher(meters, new LeaseMemory(memory), onFault);
    List<SocketAddress> peerPorts =
        EndpointUrl.parseAll("--listen-peer-urls", config.peers().listen()).stream()
            .map(EndpointUrl::socketAddress)
            .toList();
    this.node =
        new RaftNode(
            new RaftNodeConfig(
                member.ids(),
                member.identity().raftGroup(),
                member.identity().joined(),
                directory.member(),
                new PeerEndpoint(
                    peerPorts,
                    credentials.peer(),
                    MemberCertificates.addressVerifier(config, directory)),
                credentials.outgoing(),
                config.raft(),
                config.storage().rocks(),
                background,
                clock),
            dispatcher,
            message -> handlePeerMessage(message, dispatcher));
    this.membership =
        new MembershipReconciler(
            node,
            member.identity(),
            config.raft().election(),
            config.cluster().membership(),
            dispatcher::fault);
    this.corruption = new CorruptionCheck(node, membership, config.corruption(), System::nanoTime);
    dispatcher.setFaultExplainer(membership::diagnose);
    this.hub =
        new WatchHub(config.services().watch(), member.ids(), node::store, TaskScheduler.system());
    this.compaction =
        new CompactionWorker(
            node::store, config.limits().compactionRecords(), config.limits().compactionPause());
    this.spaceAlarm = new SpaceAlarm(node, id, directory.member());
    this.quota =
        new SpaceQuota(
            node,
            spaceAlarm,
            new DeletionSpace(node::store, scans),
            config.limits().quotaBytes(),
            new GarbageReclaimer(node::store, compaction));
    this.lessor =
        new Lessor(
            TaskScheduler.system(),
            this::expireLease,
            node.proposer()::proposeAsLeader,
            config.services().leaseCheckpoints());
    this.rewriter =
        new StorageRewriter(
            node::store, directory.member().toFile()::getUsableSpace, TaskScheduler.system());
    this.leaderMonitor = new LeaderMonitor(node::role, background, limits.noLeaderTimeout());
    this.authInterceptor = new AuthInterceptor(node, tokens);
    this.leases =
        new LeaseService(
            node,
            authInterceptor,
            lessor,
            limits,
            quota,
            memory,
            new LeaseIdGenerator(id, clock)::next);
    dispatcher.connect(node, hub, lessor, compaction, rewriter, leases, tokens);
    this.housekeeping =
        new EtcdPeriodicTasks(config, node, quota, membership, leaderMonitor, corruption);
    dispatcher.onApplied(housekeeping::onApplied);
  }

  /** Opens the log. If that fails, it closes what it has opened. */
  void start() throws IOException {
    try {
      node.start();
      LOG.info("opened the raft log {}", lastLogEntry());
      membership.tick();
    } catch (IOException | RuntimeException e) {
      corruption.close();
      node.close();
      directory.close();
      EtcdMemberStartException damage = CorruptionErrors.find(e);
      if (damage != null) {
        throw damage;
      }
      throw PeerListenErrors.explain(config.peers().listen(), e);
    }
    hub.start();
    lessor.start();
    compaction.start();
    rewriter.start();
    housekeeping.start();
    spaceAlarm.start();
    leaderMonitor.onTick(() -> {
      if (hub.watcherCount() > 0) {
        node.subscribeToCommits();
      }
    });
  }

  /** Returns the log fields by which operators choose the member for --force-new-cluster. */
  String lastLogEntry() {
    var last = node.log().lastEntry();
    return "last_log_term=" + last.getTerm() + " last_log_index=" + last.getIndex();
  }

  /** Closes all but the watch hub, which must be closed before the listeners. */
  void close() {
    housekeeping.close();
    lessor.close();
    compaction.close();
    rewriter.close();
    corruption.close();
    try {
      node.close();
      directory.close();
    } catch (IOException e) {
      LOG.warn("failed to close the member", e);
    }
    scans.shutdown();
    background.shutdown();
  }

  private byte[] handlePeerMessage(PeerMessage message, ApplyEventDispatcher dispatcher) {
    return switch (message) {
      case PeerMessage.GetMembershipStatus standing -> membership.handle(standing);
      case PeerMessage.ChangeMembers change -> membership.changes().handle(change);
      case PeerMessage.DataChecksum request -> corruption.handle(request);
      default -> dispatcher.leaseService().handle(message);
    };
  }

  private CompletableFuture<?> expireLease(long lease, long term) {
    meters.leaseExpired();
    return quota.proposeAsLeader(new Command.LeaseExpire(lease), term);
  }
}
