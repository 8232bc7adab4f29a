package kontiki.kvstore.server.front;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.server.auth.AuthInterceptor;
import kontiki.kvstore.server.concurrency.ConcurrencyServices;
import kontiki.kvstore.server.metrics.GrpcServerMetrics;

/** Assembles all gRPC services of a member, including those whose calls it rejects. */
public final class GrpcServices {
  private GrpcServices() {}

  /**
   * @param rpcs every service is registered with these metrics
   * @param calls tracks every call
   * @param authInterceptor authenticates the caller while auth is enabled
   * @param learners rejects calls that a learner does not serve
   * @param leaders rejects and closes calls that require a leader while there is none
   */
  public static List<ServerServiceDefinition> of(
      GrpcServerMetrics rpcs,
      CallTrackingInterceptor calls,
      AuthInterceptor authInterceptor,
      LearnerInterceptor learners,
      LeaderMonitor leaders,
      KvService kv,
      WatchService watch,
      LeaseService lease,
      ClusterService cluster,
      MaintenanceService maintenance,
      AuthService auth,
      ConcurrencyServices concurrency,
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
    Stream<ServerServiceDefinition> encoded =
        Stream.of(kv.bindEncodedService(), watch.bindEncodedService());
    return Stream.concat(plain, encoded)
        .map(service -> {
          rpcs.add(service);
          return ServerInterceptors.intercept(
              service, new RequestFlowControl(), leaders, learners, authInterceptor, calls);
        })
        .toList();
  }
}
