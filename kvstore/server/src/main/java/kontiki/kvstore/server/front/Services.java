package kontiki.kvstore.server.front;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.server.auth.AuthGate;
import kontiki.kvstore.server.concurrency.Concurrency;
import kontiki.kvstore.server.metrics.RpcMeters;

/** Assembles all gRPC services of a member, including those whose calls it rejects. */
public final class Services {
  private Services() {}

  /**
   * @param rpcs every service is registered with these metrics
   * @param calls tracks every call
   * @param gate authenticates the caller while auth is enabled
   * @param learners rejects calls that a learner does not serve
   * @param leaders rejects and closes calls that require a leader while there is none
   */
  public static List<ServerServiceDefinition> of(
      RpcMeters rpcs,
      Calls calls,
      AuthGate gate,
      LearnerGuard learners,
      LeaderWatch leaders,
      KvService kv,
      WatchService watch,
      LeaseService lease,
      ClusterService cluster,
      MaintenanceService maintenance,
      AuthService auth,
      Concurrency concurrency,
      HealthService health) {
    Stream<ServerServiceDefinition> plain =
        Stream.<BindableService>of(
                lease,
                cluster,
                maintenance,
                auth,
                health,
                concurrency.lock(),
                concurrency.election())
            .map(BindableService::bindService);
    Stream<ServerServiceDefinition> onWire = Stream.of(kv.onWire(), watch.onWire());
    return Stream.concat(plain, onWire)
        .map(service -> {
          rpcs.add(service);
          return ServerInterceptors.intercept(service, leaders, learners, gate, calls);
        })
        .toList();
  }
}
