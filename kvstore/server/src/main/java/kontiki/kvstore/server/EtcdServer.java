package kontiki.kvstore.server;

import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.server.auth.AuthInterceptor;
import kontiki.kvstore.server.auth.PasswordHasher;
import kontiki.kvstore.server.auth.TokenProvider;
import kontiki.kvstore.server.concurrency.ConcurrencyServices;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.front.AuthService;
import kontiki.kvstore.server.front.CallTrackingInterceptor;
import kontiki.kvstore.server.front.ClientHttpHandler;
import kontiki.kvstore.server.front.ClusterService;
import kontiki.kvstore.server.front.CompactionWorker;
import kontiki.kvstore.server.front.DeletionSpace;
import kontiki.kvstore.server.front.EtcdRequestLimits;
import kontiki.kvstore.server.front.EtcdRequestLogger;
import kontiki.kvstore.server.front.GarbageReclaimer;
import kontiki.kvstore.server.front.GrpcServices;
import kontiki.kvstore.server.front.HealthService;
import kontiki.kvstore.server.front.KvService;
import kontiki.kvstore.server.front.LeaderMonitor;
import kontiki.kvstore.server.front.LearnerInterceptor;
import kontiki.kvstore.server.front.LeaseService;
import kontiki.kvstore.server.front.MaintenanceService;
import kontiki.kvstore.server.front.SpaceAlarm;
import kontiki.kvstore.server.front.SpaceQuota;
import kontiki.kvstore.server.front.WatchService;
import kontiki.kvstore.server.gateway.JsonGateway;
import kontiki.kvstore.server.lease.LeaseIdGenerator;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.membership.ForceNewClusterFlag;
import kontiki.kvstore.server.membership.ForcedClusterRecovery;
import kontiki.kvstore.server.membership.MemberBootstrap;
import kontiki.kvstore.server.membership.MemberIdentity;
import kontiki.kvstore.server.membership.MemberPublisher;
import kontiki.kvstore.server.membership.MembershipReconciler;
import kontiki.kvstore.server.memory.ClientMemory;
import kontiki.kvstore.server.memory.LeaseMemory;
import kontiki.kvstore.server.metrics.GrpcServerMetrics;
import kontiki.kvstore.server.metrics.MemberMetricsExporter;
import kontiki.kvstore.server.metrics.PeerProber;
import kontiki.kvstore.server.metrics.StoreMetrics;
import kontiki.kvstore.server.peer.PeerEndpoint;
import kontiki.kvstore.server.raft.BootstrapPeerClient;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftNodeConfig;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import kontiki.kvstore.server.raft.storage.StorageRewriter;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import kontiki.kvstore.server.snapshot.ClientSnapshotFileCreator;
import kontiki.kvstore.server.watch.WatchHub;
import kontiki.pki.transport.TlsIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running member: its data directory, raft node and client listeners. Started and closed once;
 * all other methods are thread-safe.
 */
public final class EtcdServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

  private static final int NO_LEADER_ELECTION_TIMEOUTS = 3;

  /** One open call is allowed per this many heap bytes. An idle watch uses about a fifth of it. */
  private static final int HEAP_BYTES_PER_CALL = 16 << 10;

  private final EtcdConfig config;
  private final MemberIdentity identity;
  private final Member self;
  private final DataDirectory directory;
  private final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();

  // Large reads would occupy the carriers of all virtual threads, which are not preempted. Watch
  // and lease requests would then wait for them.
  private final ExecutorService scans =
      Executors.newFixedThreadPool(
          Runtime.getRuntime().availableProcessors(),
          Thread.ofPlatform().name("range-", 1).daemon().factory());

  private final StoreMetrics meters = new StoreMetrics();
  private final RaftNode node;
  private final WatchHub hub;
  private final Lessor lessor;
  private final SpaceQuota quota;
  private final CompactionWorker compaction;
  private final StorageRewriter rewriter;
  private final LeaderMonitor leaderMonitor;
  private final MembershipReconciler membership;
  private final CorruptionCheck corruption;
  private final EtcdPeriodicTasks housekeeping;
  private final JsonGateway gateway;
  private final CallTrackingInterceptor calls;
  private final ClientListeners server;
  private boolean closed;

  private EtcdServer(EtcdConfig config, InstantSource clock, Consumer<Throwable> onFault)
      throws IOException {
    this.config = config;
    TlsIdentity clientIdentity = MemberCertificates.forClients(config, clock);
    TlsIdentity peerIdentity = MemberCertificates.forPeers(config.peers().tls(), clock);
    TlsIdentity outgoingIdentity =
        MemberCertificates.forOutgoing(config.peers().tls(), peerIdentity, clock);
    DataDirectoryPreflight.checkAndMigrate(config);
    Path memberDirectory = config.storage().dataDirectory().resolve("member");
    boolean isRestart = Files.exists(memberDirectory);
    MemberBootstrap bootstrap =
        new MemberBootstrap(
            new BootstrapPeerClient(outgoingIdentity, config.raft()),
            memberDirectory,
            config.cluster().initial().identity(config.name()));
    var forceFlag =
        new ForceNewClusterFlag(memberDirectory, config.cluster().membership().forceNewCluster());
    boolean force = forceFlag.requiresRecovery();
    MemberIdentity known = bootstrap.identify(config.cluster().existing(), force);
    this.self = known.self();
    TokenProvider tokens = TokenProvider.of(config.services().auth(), clock, System::nanoTime);
    this.directory =
        DataDirectory.open(
            config.storage().dataDirectory(), config.name(), known.clusterId(), self.getID());
    directory.prepareLog(config.storage().walDirectory());
    directory.prepareUpgrade(new UpgradeSnapshot(config, known, clock));
    bootstrap.persist(known);
    this.identity = force ? forceNewCluster(known) : known;
    forceFlag.persist(force);
    HeaderIds ids = new HeaderIds(identity.clusterId(), self.getID());
    EtcdRequestLimits limits =
        new EtcdRequestLimits(
            config.limits().maxRequestBytes(),
            config.limits().maxTxnOps(),
            config.minLeaseTtlSeconds(),
            config.raft().election().multipliedBy(NO_LEADER_ELECTION_TIMEOUTS),
            config.limits().maxRangeBytes());
    ClientMemory memory = ClientMemory.forHeap(limits.maxRangeBytes());
    var dispatcher = new ApplyEventDispatcher(meters, new LeaseMemory(memory), onFault);
    List<SocketAddress> peerPorts =
        EndpointUrl.parseAll("--listen-peer-urls", config.peers().listen()).stream()
            .map(EndpointUrl::socketAddress)
            .toList();
    this.node =
        new RaftNode(
            new RaftNodeConfig(
                ids,
                identity.raftGroup(),
                identity.joined(),
                directory.member(),
                new PeerEndpoint(
                    peerPorts, peerIdentity, MemberCertificates.addressVerifier(config, directory)),
                outgoingIdentity,
                config.raft(),
                config.storage().rocks(),
                background,
                clock),
            dispatcher,
            message -> handlePeerMessage(message, dispatcher));
    this.membership =
        new MembershipReconciler(
            node,
            identity,
            config.raft().election(),
            config.cluster().membership(),
            dispatcher::fault);
    this.corruption = new CorruptionCheck(node, membership, config.corruption(), System::nanoTime);
    dispatcher.setFaultExplainer(membership::diagnose);
    this.hub = new WatchHub(config.services().watch(), ids, node::store, TaskScheduler.system());
    this.compaction =
        new CompactionWorker(
            node::store, config.limits().compactionRecords(), config.limits().compactionPause());
    SpaceAlarm spaceAlarm = new SpaceAlarm(node, self.getID(), directory.member());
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
    AuthInterceptor authInterceptor = new AuthInterceptor(node, tokens);
    LeaseService leases =
        new LeaseService(
            node,
            authInterceptor,
            lessor,
            limits,
            quota,
            memory,
            new LeaseIdGenerator(self.getID(), clock)::next);
    dispatcher.connect(node, hub, lessor, compaction, rewriter, leases, tokens);
    this.housekeeping =
        new EtcdPeriodicTasks(config, node, quota, membership, leaderMonitor, corruption);
    dispatcher.onApplied(housekeeping::onApplied);
    startRaft();
    spaceAlarm.start();
    leaderMonitor.onTick(() -> {
      if (hub.watcherCount() > 0) {
        node.subscribeToCommits();
      }
    });
    KvService kv = new KvService(node, authInterceptor, limits, quota, compaction, meters, scans);
    GrpcServerMetrics rpcs = new GrpcServerMetrics();
    this.calls =
        new CallTrackingInterceptor(
            rpcs,
            new EtcdRequestLogger(config.limits().slowRequest()),
            System::nanoTime,
            Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CALL);
    List<ServerServiceDefinition> services =
        GrpcServices.of(
            rpcs,
            calls,
            authInterceptor,
            new LearnerInterceptor(membership::isLearner),
            leaderMonitor,
            kv,
            new WatchService(hub, node, authInterceptor, memory),
            leases,
            new ClusterService(node, membership, clock),
            new MaintenanceService(
                node,
                authInterceptor,
                membership,
                new ClientSnapshotFileCreator(directory.member().resolve("snapshots")),
                compaction,
                quota),
            new AuthService(
                node,
                authInterceptor,
                tokens,
                new PasswordHasher(config.services().auth().bcryptCost())),
            ConcurrencyServices.of(kv, leases, hub),
            new HealthService());
    // Base64 is a third larger than the bytes it encodes.
    this.gateway = new JsonGateway(services, 2 * config.limits().maxRequestBytes(), memory);
    if (isRestart && node.members().view().voters().size() > 1) {
      new StartupCatchUp(() -> node.role().hasLeader(), node.reads()::barrier)
          .await(limits.noLeaderTimeout(), StartupCatchUp.TIMEOUT);
    }
    checkForCorruption();
    this.server =
        ClientListeners.start(
            config,
            clientIdentity,
            new ClientHttpHandler(
                node,
                membership::isLearner,
                metrics(rpcs),
                gateway,
                config.clients().http().access()),
            services,
            kv::neverBlocks,
            memory);
  }

  /**
   * Starts a member. Use {@link #awaitReady} to wait until it is ready.
   *
   * @param onFault called once on a fatal error; the process must then exit
   * @throws EtcdMemberStartException if the member cannot start with this configuration
   */
  public static EtcdServer start(
      EtcdConfig config, InstantSource clock, Consumer<Throwable> onFault) {
    try {
      return new EtcdServer(config, clock, onFault);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the bound client addresses, with the actual ports. */
  public List<InetSocketAddress> clientAddresses() {
    return server.addresses();
  }

  /** Waits until the cluster has a leader and this member has published its client URLs. */
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    var poller = new Poller(timeout, Duration.ofMillis(10));
    List<String> urls = advertisedClientUrls();
    MemberPublisher introduction = new MemberPublisher(node, identity, urls);
    while (!poller.isExpired()) {
      if (node.role().hasLeader() && introduction.tryPublish()) {
        LOG.info(
            "ready to serve client requests name={} member={} cluster={} urls={}",
            self.getName(),
            Long.toHexString(self.getID()),
            Long.toHexString(identity.clusterId()),
            urls);
        return true;
      }
      poller.pause();
    }
    return false;
  }

  /** Returns the client URLs to advertise, with port 0 replaced by the bound port. */
  private List<String> advertisedClientUrls() {
    return config.clients().advertise().stream()
        .map(url ->
            url.startsWith("http") && url.endsWith(":0")
                ? url.replaceFirst("0$", "" + clientAddresses().getFirst().getPort())
                : url)
        .toList();
  }

  /** Returns this member's current raft role. */
  public RaftStatus role() {
    return node.role();
  }

  /** Returns the log fields by which operators choose the member for --force-new-cluster. */
  String lastLogEntry() {
    var last = node.log().lastEntry();
    return "last_log_term=" + last.getTerm() + " last_log_index=" + last.getIndex();
  }

  RaftNode node() {
    return node;
  }

  CorruptionCheck corruption() {
    return corruption;
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    // Clients then wait milliseconds for a new leader instead of seconds.
    var _ = membership.transferLeadership();
    hub.close();
    server.closeWhenIdle(calls::isBusy);
    closeBehindListeners();
  }

  /** Runs after the catch-up, because members compare only at the same compact revision. */
  private void checkForCorruption() {
    try {
      corruption.start();
    } catch (RuntimeException e) {
      hub.close();
      closeBehindListeners();
      EtcdMemberStartException damage = CorruptionErrors.find(e);
      throw damage == null ? e : damage;
    }
  }

  private void closeBehindListeners() {
    gateway.close();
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

  /**
   * Like {@link #close}, for a process that exits next. Returns when the store is closed, because
   * Ratis then waits up to a second for its idle log thread. What the log has acknowledged is
   * already on disk.
   */
  void closeBeforeExit() {
    var closing = CompletableFuture.runAsync(this::close, Thread.ofPlatform().daemon()::start);
    var _ = CompletableFuture.anyOf(closing, node.storeClosed()).join();
  }

  private MemberIdentity forceNewCluster(MemberIdentity known) throws IOException {
    try {
      return new ForcedClusterRecovery(directory.member(), known, config.storage().rocks()).run();
    } catch (IOException | RuntimeException e) {
      directory.close();
      EtcdMemberStartException damage = CorruptionErrors.find(e);
      if (damage != null) {
        throw damage;
      }
      throw e;
    }
  }

  private void startRaft() throws IOException {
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
  }

  private byte[] handlePeerMessage(PeerMessage message, ApplyEventDispatcher dispatcher) {
    return switch (message) {
      case PeerMessage.GetMembershipStatus standing -> membership.handle(standing);
      case PeerMessage.ChangeMembers change -> membership.changes().handle(change);
      case PeerMessage.DataChecksum request -> corruption.handle(request);
      default -> dispatcher.leaseService().handle(message);
    };
  }

  private MemberMetricsExporter metrics(GrpcServerMetrics rpcs) {
    PeerProber peers = PeerProber.of(node);
    leaderMonitor.onTick(peers::tick);
    return new MemberMetricsExporter(
        new MemberMetricsExporter.Sources(
            node, hub, leaderMonitor, lessor, compaction, meters, rpcs, peers),
        membership::isLearner,
        config.limits().quotaBytes());
  }

  private CompletableFuture<?> expireLease(long lease, long term) {
    meters.leaseExpired();
    return quota.proposeAsLeader(new Command.LeaseExpire(lease), term);
  }
}
