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
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.HealthCheckRequest;
import kontiki.kvstore.api.pb.HealthCheckResponse;
import kontiki.kvstore.api.pb.HealthCheckResponse.ServingStatus;
import kontiki.kvstore.api.pb.HealthGrpc;
import kontiki.kvstore.server.metrics.GrpcServerMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallTrackingInterceptorTest {
  private static final HealthCheckRequest WHOLE = HealthCheckRequest.getDefaultInstance();

  private final AtomicLong nanoTime = new AtomicLong();

  private CallTrackingInterceptor calls;
  private Server server;
  private ManagedChannel channel;
  private HealthGrpc.HealthBlockingStub stub;

  @BeforeEach
  void start() throws IOException {
    GrpcServerMetrics meters = new GrpcServerMetrics();
    ServerServiceDefinition health = new HealthService().bindService();
    meters.add(health);
    calls =
        new CallTrackingInterceptor(
            meters, new EtcdRequestLogger(Duration.ofDays(1)), nanoTime::get, 2);
    String name = InProcessServerBuilder.generateName();
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(ServerInterceptors.intercept(health, calls))
            .build()
            .start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    stub = HealthGrpc.newBlockingStub(channel);
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  @Test
  void isBusyShortlyAfterUnaryCallButNotDuringStream() {
    assertThat(stub.watch(WHOLE).next().getStatus()).isEqualTo(ServingStatus.SERVING);
    assertThat(calls.isBusy()).isFalse();

    assertThat(stub.check(WHOLE).getStatus()).isEqualTo(ServingStatus.SERVING);
    assertThat(calls.isBusy()).isTrue();

    nanoTime.addAndGet(Duration.ofMillis(300).toNanos());
    assertThat(calls.isBusy()).isFalse();
  }

  @Test
  void rejectsCallBeyondLimit() throws Exception {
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
  }
}
