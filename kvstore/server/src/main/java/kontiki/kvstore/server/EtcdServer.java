package kontiki.kvstore.server;

import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.server.auth.AuthGate;
import kontiki.kvstore.server.auth.Passwords;
import kontiki.kvstore.server.auth.Tokens;
import kontiki.kvstore.server.concurrency.Concurrency;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.front.AuthService;
import kontiki.kvstore.server.front.Calls;
import kontiki.kvstore.server.front.ClusterService;
import kontiki.kvstore.server.front.Compaction;
import kontiki.kvstore.server.front.FrontLimits;
import kontiki.kvstore.server.front.HealthService;
import kontiki.kvstore.server.front.HttpFront;
import kontiki.kvstore.server.front.KvService;
import kontiki.kvstore.server.front.LeaderWatch;
import kontiki.kvstore.server.front.LearnerGuard;
import kontiki.kvstore.server.front.LeaseService;
import kontiki.kvstore.server.front.MaintenanceService;
import kontiki.kvstore.server.front.RequestLog;
import kontiki.kvstore.server.front.Services;
import kontiki.kvstore.server.front.SpaceQuota;
import kontiki.kvstore.server.front.WatchService;
import kontiki.kvstore.server.gateway.Gateway;
import kontiki.kvstore.server.lease.LeaseIds;
import kontiki.kvstore.server.lease.Lessor;
import kontiki.kvstore.server.membership.Bootstrap;
import kontiki.kvstore.server.membership.Identity;
import kontiki.kvstore.server.membership.Introduction;
import kontiki.kvstore.server.membership.Membership;
import kontiki.kvstore.server.metrics.Metrics;
import kontiki.kvstore.server.metrics.PeerProbe;
import kontiki.kvstore.server.metrics.RpcMeters;
import kontiki.kvstore.server.metrics.StoreMeters;
import kontiki.kvstore.server.raft.Damage;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.PeerQuestions;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftSetup;
import kontiki.kvstore.server.raft.Role;
import kontiki.kvstore.server.snapshot.Snapshots;
import kontiki.kvstore.server.watch.WatchHub;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TransportLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running member: its data directory, raft node and client listeners. Started and closed once;
 * all other methods are thread-safe.
 */
public final class EtcdServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);
  private static final Duration DRAIN = Duration.ofMillis(300);
  private static final Duration HAND_OVER = Duration.ofMillis(700);
  private static final int LEADERLESS_ELECTIONS = 3;

  /**
   * One open call is allowed per this many bytes of heap. An idle watch uses about a fifth of that.
   */
  private static final int HEAP_OF_A_CALL = 16 << 10;

  private final EtcdConfig config;
  private final Identity identity;
  private final Member self;
  private final DataDirectory directory;
  private final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();
  private final StoreMeters meters = new StoreMeters();
  private final RaftNode node;
  private final WatchHub hub;
  private final Lessor lessor;
  private final Compaction compaction;
  private final LeaderWatch leaders;
  private final Membership membership;
  private final CorruptionCheck corruption;
  private final Housekeeping housekeeping;
  private final Gateway gateway;
  private final ClientListeners server;
  private boolean closed;

  private EtcdServer(EtcdConfig config, InstantSource clock, Consumer<Throwable> onFault)
      throws IOException {
    this.config = config;
    TlsIdentity clientIdentity = MemberCertificates.forClients(config, clock);
    TlsIdentity peerIdentity = MemberCertificates.forPeers(config.peer(), clock);
    Predecessor.takeOver(config);
    Path memberDirectory = config.dataDirectory().resolve("member");
    boolean returns = Files.exists(memberDirectory);
    Bootstrap bootstrap =
        new Bootstrap(
            new PeerQuestions(peerIdentity, config.raft()),
            memberDirectory,
            config.cluster().identity(config.name()));
    this.identity = bootstrap.identify(config.existing());
    this.self = identity.self();
    Tokens tokens = Tokens.of(config.auth(), clock, System::nanoTime);
    this.directory =
        DataDirectory.open(
            config.dataDirectory(), config.name(), identity.clusterId(), self.getID());
    bootstrap.remember(identity);
    HeaderIds ids = new HeaderIds(identity.clusterId(), self.getID());
    FrontLimits limits =
        new FrontLimits(
            config.limits().maxRequestBytes(),
            config.limits().maxTxnOps(),
            config.minLeaseTtlSeconds(),
            config.raft().election().multipliedBy(LEADERLESS_ELECTIONS),
            config.limits().maxRangeBytes());
    AppliedFanOut fanOut = new AppliedFanOut(meters, onFault);
    List<InetSocketAddress> peerPorts =
        Endpoint.ofPeers("--listen-peer-urls", config.listenPeer()).stream()
            .map(one -> new InetSocketAddress(one.host(), one.port()))
            .toList();
    this.node =
        new RaftNode(
            new RaftSetup(
                ids,
                identity.raftGroup(),
                identity.joined(),
                directory.member(),
                peerPorts,
                config.raft(),
                config.rocks(),
                config.proposer(),
                peerIdentity,
                background,
                clock),
            fanOut,
            message -> answer(message, fanOut));
    this.membership =
        new Membership(
            node, identity, config.raft().election(), config.raft().settled(), fanOut::fault);
    this.corruption = new CorruptionCheck(node, membership, config.corruption(), System::nanoTime);
    fanOut.explain(membership::explain);
    this.hub = new WatchHub(config.watch(), ids, node::store);
    this.lessor = new Lessor(System::nanoTime, this::expire);
    this.compaction =
        new Compaction(
            node::store, config.limits().compactionRecords(), config.limits().compactionPause());
    this.leaders = new LeaderWatch(node::role, background, limits.noLeaderTimeout());
    AuthGate gate = new AuthGate(node, tokens);
    SpaceQuota quota =
        new SpaceQuota(
            node,
            self.getID(),
            config.limits().quotaBytes(),
            () -> directory.space(node.store().engine().sizeBytes()));
    LeaseService leases =
        new LeaseService(
            node, gate, lessor, limits, quota, new LeaseIds(self.getID(), clock)::next);
    fanOut.connect(node, hub, lessor, compaction, leases, tokens);
    this.housekeeping = new Housekeeping(config, node, quota, membership, leaders, corruption);
    startRaft();
    HealthService health = new HealthService(() -> node.role().hasLeader());
    leaders.onTick(health::tick);
    leaders.onTick(() -> {
      if (hub.watcherCount() > 0) {
        node.listen();
      }
    });
    KvService kv = new KvService(node, gate, limits, quota, compaction, meters);
    RpcMeters rpcs = new RpcMeters();
    List<ServerServiceDefinition> services =
        Services.of(
            rpcs,
            new Calls(
                rpcs,
                new RequestLog(config.limits().slowRequest()),
                System::nanoTime,
                Runtime.getRuntime().maxMemory() / HEAP_OF_A_CALL),
            gate,
            new LearnerGuard(membership::isLearner),
            leaders,
            kv,
            new WatchService(hub, node, gate),
            leases,
            new ClusterService(node, membership, clock),
            new MaintenanceService(
                node,
                gate,
                membership,
                new Snapshots(directory.member().resolve("snapshots")),
                compaction,
                quota),
            new AuthService(node, gate, tokens, new Passwords(config.auth().bcryptCost())),
            Concurrency.of(kv, leases, hub),
            health);
    // Base64 is a third larger than the bytes it encodes.
    this.gateway = new Gateway(services, 2 * config.limits().maxRequestBytes());
    if (returns && node.members().view().voters().size() > 1) {
      new CatchUp(() -> node.role().hasLeader(), node.reads()::barrier)
          .await(limits.noLeaderTimeout(), CatchUp.PATIENCE);
    }
    this.server =
        ClientListeners.start(
            config,
            clientIdentity,
            transportLimits(config),
            new HttpFront(node, membership::isLearner, metrics(rpcs), gateway),
            services,
            kv::neverBlocks);
  }

  /**
   * Starts a member. Use {@link #awaitReady} to wait until it is ready.
   *
   * @param onFault called once on a fatal error; the process must then exit
   * @throws StartException if the member cannot start with this configuration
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
    long end = System.nanoTime() + timeout.toNanos();
    List<String> urls = advertised();
    Introduction introduction = new Introduction(node, identity, urls);
    while (System.nanoTime() - end < 0) {
      if (node.role().hasLeader() && introduction.done()) {
        LOG.info(
            "ready to serve client requests name={} member={} cluster={} urls={}",
            self.getName(),
            Long.toHexString(self.getID()),
            Long.toHexString(identity.clusterId()),
            urls);
        return true;
      }
      Thread.sleep(10);
    }
    return false;
  }

  /** Returns the client URLs to advertise, with port 0 replaced by the bound port. */
  private List<String> advertised() {
    return config.advertiseClient().stream()
        .map(url ->
            url.endsWith(":0")
                ? url.replaceFirst("0$", "" + clientAddresses().getFirst().getPort())
                : url)
        .toList();
  }

  /** Returns this member's current raft role. */
  public Role role() {
    return node.role();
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
    handOver();
    hub.close();
    server.close();
    gateway.close();
    housekeeping.close();
    lessor.close();
    compaction.close();
    corruption.close();
    try {
      node.close();
      directory.close();
    } catch (IOException e) {
      LOG.warn("failed to close the member", e);
    }
    background.shutdown();
  }

  private void startRaft() throws IOException {
    try {
      node.start();
      membership.tick();
      corruption.start();
    } catch (IOException | RuntimeException e) {
      corruption.close();
      node.close();
      directory.close();
      StartException damage = Damage.in(e);
      if (damage != null) {
        throw damage;
      }
      throw PeerListener.explain(config.listenPeer(), e);
    }
    hub.start();
    lessor.start();
    compaction.start();
    housekeeping.start();
  }

  private byte[] answer(PeerMessage message, AppliedFanOut fanOut) {
    return switch (message) {
      case PeerMessage.Standing standing -> membership.answer(standing);
      case PeerMessage.ChangeMembers change -> membership.answer(change);
      case PeerMessage.DataChecksum question -> corruption.answer(question);
      default -> fanOut.leaseService().answer(message);
    };
  }

  private Metrics metrics(RpcMeters rpcs) {
    PeerProbe peers = PeerProbe.of(node);
    leaders.onTick(peers::tick);
    return new Metrics(
        new Metrics.Parts(node, hub, leaders, lessor, compaction, meters, rpcs, peers),
        membership::isLearner,
        config.limits().quotaBytes());
  }

  private void expire(long lease, long term) {
    meters.leaseExpired();
    var unused = node.proposer().proposeAsLeader(new Command.LeaseExpire(lease), term);
  }

  /**
   * Transfers leadership on a graceful shutdown, so that clients wait milliseconds instead of
   * seconds.
   */
  private void handOver() {
    if (!node.role().leads()) {
      return;
    }
    for (long other : node.members().successors()) {
      try {
        node.members()
            .transferLeadership(other, HAND_OVER)
            .get(HAND_OVER.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (ExecutionException | TimeoutException e) {
        LOG.info(
            "leadership transfer failed to={} reason={}", Long.toHexString(other), e.toString());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private static TransportLimits transportLimits(EtcdConfig config) {
    return TransportLimits.DEFAULT
        .withGrpcMessageBytes(config.limits().messageBytes())
        .withStreamsPerConnection(config.limits().maxStreams())
        .withDrain(DRAIN);
  }
}
