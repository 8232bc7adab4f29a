package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class UnaryGrpcClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("x-id", Metadata.ASCII_STRING_MARSHALLER);
  private static final byte[] MESSAGE = {'1'};

  @TempDir static Path directory;
  private static TestPki pki;
  private final EchoService service = new EchoService();

  @BeforeAll
  static void createCertificates() {
    pki = TestPki.create(directory.resolve("pki"));
  }

  private TlsServer serve() throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress("127.0.0.1", 0))
        .identity(pki.server())
        .limits(TransportLimits.DEFAULT.withDrain(Duration.ofMillis(50)))
        .grpc(List.of(service.definition()))
        .start();
  }

  private static UnaryGrpcClient connect(
      MethodDescriptor<?, ?> method, Duration timeout, TlsServer... servers) {
    return new UnaryGrpcClient(
        Stream.of(servers)
            .map(server ->
                URI.create("https://127.0.0.1:" + server.addresses().getFirst().getPort()))
            .toList(),
        pki.admin(),
        method,
        timeout);
  }

  /** Tries until the client has a connection. */
  private static ByteBuffer call(UnaryGrpcClient client, byte[] message) {
    while (!Thread.currentThread().isInterrupted()) {
      Optional<ByteBuffer> response = client.tryCall(message, HEADER, "a");
      if (response.isPresent()) {
        return response.get();
      }
      Thread.yield();
    }
    throw new AssertionError("never connected");
  }

  private static StatusRuntimeException failure(UnaryGrpcClient client, byte[] message) {
    return catchThrowableOfType(StatusRuntimeException.class, () -> call(client, message));
  }

  @Test
  void leavesTheFirstCallToTheCallerAndReadsResponsesOfAnySize() throws IOException {
    try (TlsServer server = serve();
        UnaryGrpcClient client = connect(EchoService.UNARY, TIMEOUT, server)) {
      assertThat(client.tryCall(MESSAGE, HEADER, "")).isEmpty();
      for (int size : new int[] {0, 1, 20_000, 3 << 20, 3 << 20}) {
        byte[] message = new byte[size];
        new Random(size).nextBytes(message);
        assertThat(call(client, message)).isEqualTo(ByteBuffer.wrap(message));
      }
      assertThat(server.connections()).isEqualTo(1);
    }
  }

  @Test
  void reportsTheSameErrorAsAChannel() throws IOException {
    try (TlsServer server = serve();
        UnaryGrpcClient client = connect(EchoService.FAIL, TIMEOUT, server)) {
      URI address = URI.create("https://127.0.0.1:" + server.addresses().getFirst().getPort());
      var channel = GrpcChannels.open(List.of(address), pki.admin());
      try {
        StatusRuntimeException expected =
            catchThrowableOfType(
                StatusRuntimeException.class,
                () ->
                    ClientCalls.blockingUnaryCall(
                        channel, EchoService.FAIL, CallOptions.DEFAULT, MESSAGE));
        assertThat(failure(client, MESSAGE)).hasMessage(expected.getMessage());
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void rejectsAHeaderValueThatIsNotPrintableAscii() throws IOException {
    try (TlsServer server = serve();
        UnaryGrpcClient client = connect(EchoService.UNARY, TIMEOUT, server)) {
      for (String value : List.of("a\r\nb: c", "\0", "é")) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> client.tryCall(MESSAGE, HEADER, value))
            .withMessage("the header x-id must be printable ASCII");
      }
    }
  }

  @Test
  void rejectsAResponseWithSeveralMessages() throws IOException {
    try (TlsServer server = serve();
        UnaryGrpcClient client = connect(EchoService.COUNT, TIMEOUT, server)) {
      assertThat(failure(client, new byte[] {'2'}).getStatus().getCode())
          .isEqualTo(Status.Code.INTERNAL);
    }
  }

  @Test
  void everyUnansweredCallTimesOut() throws IOException {
    try (TlsServer server = serve();
        UnaryGrpcClient client = connect(EchoService.NEVER, Duration.ofMillis(100), server)) {
      var calls =
          Stream.generate(() ->
                  CompletableFuture.supplyAsync(
                      () -> failure(client, MESSAGE).getStatus().getCode(),
                      task -> Thread.ofPlatform().start(task)))
              .limit(4)
              .toList();
      assertThat(calls.stream().map(CompletableFuture::join))
          .containsOnly(Status.Code.DEADLINE_EXCEEDED);
    }
  }

  @Test
  void callThatReachedTheServerIsNotLeftToTheCaller() throws Exception {
    TlsServer server = serve();
    try (UnaryGrpcClient client = connect(EchoService.NEVER, TIMEOUT, server)) {
      var call = CompletableFuture.supplyAsync(() -> failure(client, MESSAGE));
      service.events.take();
      server.close();
      assertThat(call.get().getStatus().getCode())
          .isIn(Status.Code.UNAVAILABLE, Status.Code.CANCELLED);
    }
  }

  @Test
  void skipsAnEndpointThatIsDown() throws IOException {
    TlsServer stopped = serve();
    try (TlsServer server = serve();
        UnaryGrpcClient client = connect(EchoService.UNARY, TIMEOUT, stopped, server)) {
      stopped.close();
      var _ = call(client, MESSAGE);
      for (int i = 0; i < 10; i++) {
        assertThat(client.tryCall(MESSAGE, HEADER, "")).contains(ByteBuffer.wrap(MESSAGE));
      }
    }
  }
}
