package kontiki.kvstore.server;

import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import kontiki.kvstore.server.auth.PasswordHasher;
import kontiki.kvstore.server.concurrency.ConcurrencyServices;
import kontiki.kvstore.server.front.AuthService;
import kontiki.kvstore.server.front.CallTrackingInterceptor;
import kontiki.kvstore.server.front.ClientHttpHandler;
import kontiki.kvstore.server.front.ClusterService;
import kontiki.kvstore.server.front.EtcdRequestLogger;
import kontiki.kvstore.server.front.GrpcServices;
import kontiki.kvstore.server.front.HealthService;
import kontiki.kvstore.server.front.KvService;
import kontiki.kvstore.server.front.LearnerInterceptor;
import kontiki.kvstore.server.front.MaintenanceService;
import kontiki.kvstore.server.front.WatchService;
import kontiki.kvstore.server.gateway.JsonGateway;
import kontiki.kvstore.server.metrics.GrpcServerMetrics;
import kontiki.kvstore.server.metrics.MemberMetricsExporter;
import kontiki.kvstore.server.metrics.PeerProber;
import kontiki.kvstore.server.snapshot.ClientSnapshotFileCreator;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/** What a member serves to clients: the gRPC services, their JSON gateway, health and metrics. */
final class ClientServices {
  /** One open call is allowed per this many heap bytes. An idle watch uses about a fifth of it. */
  private static final int HEAP_BYTES_PER_CALL = 16 << 10;

  private final EtcdConfig config;
  private final MemberComponents member;
  private final GrpcServerMetrics rpcs = new GrpcServerMetrics();
  private final KvService kv;
  private final CallTrackingInterceptor calls;
  private final List<ServerServiceDefinition> services;
  private final JsonGateway gateway;

  ClientServices(EtcdConfig config, MemberComponents member, InstantSource clock)
      throws IOException {
    this.config = config;
    this.member = member;
    this.kv =
        new KvService(
            member.node,
            member.authInterceptor,
            member.limits,
            member.quota,
            member.compaction,
            member.meters,
            member.scans);
    this.calls =
        new CallTrackingInterceptor(
            rpcs,
            new EtcdRequestLogger(config.limits().slowRequest()),
            System::nanoTime,
            Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CALL);
    this.services =
        GrpcServices.of(
            rpcs,
            calls,
            member.authInterceptor,
            new LearnerInterceptor(member.membership::isLearner),
            member.leaderMonitor,
            kv,
            new WatchService(member.hub, member.node, member.authInterceptor, member.memory),
            member.leases,
            new ClusterService(member.node, member.membership, clock),
            new MaintenanceService(
                member.node,
                member.authInterceptor,
                member.membership,
                new ClientSnapshotFileCreator(member.directory.member().resolve("snapshots")),
                member.compaction,
                member.quota),
            new AuthService(
                member.node,
                member.authInterceptor,
                member.tokens,
                new PasswordHasher(config.services().auth().bcryptCost())),
            ConcurrencyServices.of(kv, member.leases, member.hub),
            new HealthService());
    // Base64 is a third larger than the bytes it encodes.
    this.gateway = new JsonGateway(services, 2 * config.limits().maxRequestBytes(), member.memory);
  }

  /** Starts to serve on the client URLs. */
  ClientListeners listen(@Nullable TlsIdentity identity) throws IOException {
    return ClientListeners.start(
        config,
        identity,
        new ClientHttpHandler(
            member.node,
            member.membership::isLearner,
            metrics(),
            gateway,
            config.clients().http().access()),
        services,
        kv::neverBlocks,
        member.memory);
  }

  /** Returns whether a call is in progress. */
  boolean isBusy() {
    return calls.isBusy();
  }

  void close() {
    gateway.close();
  }

  private MemberMetricsExporter metrics() {
    PeerProber peers = PeerProber.of(member.node);
    member.leaderMonitor.onTick(peers::tick);
    return new MemberMetricsExporter(
        new MemberMetricsExporter.Sources(
            member.node,
            member.hub,
            member.leaderMonitor,
            member.lessor,
            member.compaction,
            member.meters,
            rpcs,
            peers),
        member.membership::isLearner,
        config.limits().quotaBytes());
  }
}
