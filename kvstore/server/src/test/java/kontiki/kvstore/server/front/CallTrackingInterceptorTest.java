package kontiki.kvstore.server.front;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.time.Duration;
import java.util.Iterator;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.HealthCheckRequest;
import kontiki.kvstore.api.pb.HealthCheckResponse;
import kontiki.kvstore.api.pb.HealthCheckResponse.ServingStatus;
import kontiki.kvstore.api.pb.HealthGrpc;
import kontiki.kvstore.server.metrics.GrpcServerMetrics;
import org.junit.jupiter.api.Test;

class CallTrackingInterceptorTest {
  private static final HealthCheckRequest WHOLE = HealthCheckRequest.getDefaultInstance();

  @Test
  void rejectsCallBeyondLimit() throws Exception {
    GrpcServerMetrics meters = new GrpcServerMetrics();
    ServerServiceDefinition health = new HealthService(() -> true).bindService();
    meters.add(health);
    CallTrackingInterceptor calls =
        new CallTrackingInterceptor(
            meters, new EtcdRequestLogger(Duration.ofDays(1)), System::nanoTime, 2);
    String name = InProcessServerBuilder.generateName();
    Server server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(ServerInterceptors.intercept(health, calls))
            .build()
            .start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    try {
      var stub = HealthGrpc.newBlockingStub(channel);
      try (Context.CancellableContext first = Context.current().withCancellation();
          Context.CancellableContext second = Context.current().withCancellation()) {
        for (Context.CancellableContext caller : new Context.CancellableContext[] {first, second}) {
          Iterator<HealthCheckResponse> watch = caller.call(() -> stub.watch(WHOLE));
          assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
        }
        assertThatThrownBy(() -> stub.check(WHOLE))
            .hasMessageContaining(EtcdError.REQUEST_TOO_MANY_REQUESTS.message());
        first.cancel(null);
        for (int i = 0; i < 3; i++) {
          assertThat(stub.check(WHOLE).getStatus()).isEqualTo(ServingStatus.SERVING);
        }
      }
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
