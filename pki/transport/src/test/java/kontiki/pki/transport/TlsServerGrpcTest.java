package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests gRPC on the server with the grpc-netty client. */
@Timeout(60)
class TlsServerGrpcTest {
  private static final int DEADLINE_SECONDS = 20;
  private static final int MESSAGE_LIMIT = 4 << 20;

  @TempDir static Path tempDir;
  private static TestPki pki;
  private TlsServer server;
  private ManagedChannel channel;
  private final EchoService service = new EchoService();
  private final AtomicReference<GrpcPeer> peer = new AtomicReference<>();
  private final AtomicReference<Metadata> headers = new AtomicReference<>();

  /** Records the call's peer and headers. */
  private final ServerInterceptor recordingInterceptor =
      new ServerInterceptor() {
        @Override
        public <A, B> ServerCall.Listener<A> interceptCall(
            ServerCall<A, B> call, Metadata metadata, ServerCallHandler<A, B> next) {
          headers.set(metadata);
          peer.set(call.getAttributes().get(GrpcPeer.ATTRIBUTE));
          return Contexts.interceptCall(Context.current(), call, metadata, next);
        }
      };

  @BeforeAll
  static void createPki() {
    pki = TestPki.create(tempDir.resolve("pki"));
  }

  @BeforeEach
  void start() throws IOException {
    server =
        TlsServer.builder()
            .listen(new InetSocketAddress("127.0.0.1", 0))
            .identity(pki.server())
            .http(exchange -> exchange.respond(200, "http"))
            .grpc(List.of(ServerInterceptors.intercept(service.definition(), recordingInterceptor)))
            .start();
    channel = GrpcChannels.open(List.of(endpoint()), pki.admin());
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  private URI endpoint() {
    return URI.create("https://localhost:" + server.addresses().getFirst().getPort());
  }

  private byte[] unary(Channel through, byte[] message, CallOptions options) {
    return ClientCalls.blockingUnaryCall(through, EchoService.UNARY, options, message);
  }

  @Test
  void servesUnaryCallsOfManySizes() {
    for (int size : new int[] {0, 1, 1000, 70_000, MESSAGE_LIMIT}) {
      byte[] message = new byte[size];
      Arrays.fill(message, (byte) 7);
      assertThat(unary(channel, message, CallOptions.DEFAULT)).isEqualTo(message);
    }
    assertThat(peer.get().certificates().getFirst().getSubjectX500Principal().getName())
        .isEqualTo("CN=kubernetes-admin,O=system:masters");
  }

  @Test
  void rejectsOversizedMessage() {
    assertThatThrownBy(() -> unary(channel, new byte[MESSAGE_LIMIT + 1], CallOptions.DEFAULT))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
    // The connection stays usable.
    assertThat(unary(channel, new byte[1], CallOptions.DEFAULT)).hasSize(1);
  }

  @Test
  void decompressesRequestsUpToTheLimit() {
    CallOptions gzip = CallOptions.DEFAULT.withCompression("gzip");
    assertThat(unary(channel, new byte[MESSAGE_LIMIT], gzip)).isEqualTo(new byte[MESSAGE_LIMIT]);
    assertThatThrownBy(() -> unary(channel, new byte[MESSAGE_LIMIT + 1], gzip))
        .hasMessageStartingWith("RESOURCE_EXHAUSTED");
  }

  @Test
  void carriesTextAndBinaryMetadata() {
    Metadata sent = new Metadata();
    Metadata.Key<String> text = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    byte[] bytes = {0, -1, 44, 10, 127};
    sent.put(text, "a b,c");
    sent.put(EchoService.BINARY, bytes);
    sent.put(EchoService.BINARY, new byte[0]);
    Channel attaching =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(sent));
    unary(attaching, new byte[1], CallOptions.DEFAULT);
    assertThat(headers.get().get(text)).isEqualTo("a b,c");
    assertThat(headers.get().getAll(EchoService.BINARY)).containsExactly(bytes, new byte[0]);
  }

  @Test
  void carriesStatusDescriptionAndTrailers() {
    byte[] detail = {1, 2, -3};
    StatusRuntimeException refused =
        catchThrowableOfType(
            StatusRuntimeException.class,
            () ->
                ClientCalls.blockingUnaryCall(
                    channel, EchoService.FAIL, CallOptions.DEFAULT, detail));
    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
    assertThat(refused.getStatus().getDescription()).isEqualTo("grüße: 100% of it");
    assertThat(refused.getTrailers().get(EchoService.BINARY)).isEqualTo(detail);
  }

  @Test
  void returnsUnimplementedForUnknownMethod() {
    MethodDescriptor<byte[], byte[]> unknown =
        EchoService.UNARY.toBuilder().setFullMethodName("test.Echo/Unknown").build();
    assertThatThrownBy(() ->
            ClientCalls.blockingUnaryCall(channel, unknown, CallOptions.DEFAULT, new byte[70_000]))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED));
  }

  @Test
  void enforcesDeadlineOnBothSides() throws InterruptedException {
    assertThatThrownBy(() ->
            ClientCalls.blockingUnaryCall(
                channel,
                EchoService.NEVER,
                CallOptions.DEFAULT.withDeadlineAfter(300, TimeUnit.MILLISECONDS),
                new byte[0]))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED));
    assertThat(event()).isEqualTo("started");
    assertThat(event()).isEqualTo("cancelled");
  }

  @Test
  void notifiesServiceOfCancellation() throws InterruptedException {
    ClientCall<byte[], byte[]> call = channel.newCall(EchoService.NEVER, CallOptions.DEFAULT);
    ClientCalls.asyncUnaryCall(call, new byte[0], new ResponseCollector());
    assertThat(event()).isEqualTo("started");
    call.cancel("planned by the test", null);
    assertThat(event()).isEqualTo("cancelled");
  }

  @Test
  void notifiesServiceOfDisconnect() throws InterruptedException {
    ClientCalls.asyncUnaryCall(
        channel.newCall(EchoService.NEVER, CallOptions.DEFAULT),
        new byte[0],
        new ResponseCollector());
    assertThat(event()).isEqualTo("started");
    channel.shutdownNow();
    assertThat(event()).isEqualTo("cancelled");
  }

  private String event() throws InterruptedException {
    return service.events.poll(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void echoesBidirectionalStream() throws InterruptedException {
    ResponseCollector responses = new ResponseCollector();
    StreamObserver<byte[]> requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(EchoService.BIDI, CallOptions.DEFAULT), responses);
    for (int i = 0; i < 500; i++) {
      String request = "question " + i;
      requests.onNext(request.getBytes(UTF_8));
      assertThat(responses.next()).isEqualTo(request);
    }
    requests.onCompleted();
    assertThat(responses.next()).isEqualTo("completed");
  }

  @Test
  void preservesOrderOfMessageBurst() throws InterruptedException {
    ResponseCollector responses = new ResponseCollector();
    StreamObserver<byte[]> requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(EchoService.BIDI, CallOptions.DEFAULT), responses);
    int count = 20_000;
    for (int i = 0; i < count; i++) {
      requests.onNext(Integer.toString(i).getBytes(UTF_8));
    }
    requests.onCompleted();
    for (int i = 0; i < count; i++) {
      assertThat(responses.next()).isEqualTo(Integer.toString(i));
    }
    assertThat(responses.next()).isEqualTo("completed");
  }

  /** Streams 100 MB; a reader that pauses applies backpressure to the sender. */
  @Test
  @Tag("long")
  void streamsAHundredMegabytesUnderFlowControl() {
    int kilobytes = 100 * 1024;
    Iterator<byte[]> responses =
        ClientCalls.blockingServerStreamingCall(
            channel,
            EchoService.COUNT,
            CallOptions.DEFAULT,
            Integer.toString(kilobytes).getBytes(UTF_8));
    responses.next();
    awaitSteady(service.sent);
    assertThat(service.sent.get()).isLessThan(16 * 1024);
    int count = 1;
    while (responses.hasNext()) {
      assertThat(responses.next()).hasSize(1024);
      count++;
    }
    assertThat(count).isEqualTo(kilobytes);
  }

  @Test
  void appliesBackpressureWhenMessagesAreNotRead() throws Exception {
    AtomicInteger offered = new AtomicInteger();
    int most = 64 * 1024;
    CompletableFuture<byte[]> sum = new CompletableFuture<>();
    ClientCalls.asyncClientStreamingCall(
        channel.newCall(EchoService.SLOW_SUM, CallOptions.DEFAULT),
        new ClientResponseObserver<byte[], byte[]>() {
          @Override
          public void beforeStart(ClientCallStreamObserver<byte[]> stream) {
            stream.setOnReadyHandler(() -> {
              while (stream.isReady() && offered.get() < most) {
                stream.onNext(new byte[1024]);
                if (offered.incrementAndGet() == most) {
                  stream.onCompleted();
                }
              }
            });
          }

          @Override
          public void onNext(byte[] value) {
            sum.complete(value);
          }

          @Override
          public void onError(Throwable cause) {
            sum.completeExceptionally(cause);
          }

          @Override
          public void onCompleted() {}
        });
    assertThat(event()).isEqualTo("started");
    awaitSteady(offered);
    assertThat(offered.get()).isLessThan(4 * 1024);
    service.slow.request(most + 1);
    assertThat(new String(sum.get(DEADLINE_SECONDS, TimeUnit.SECONDS), UTF_8))
        .isEqualTo(Integer.toString(most * 1024));
  }

  @Test
  void rejectsClientsOfOtherCas() {
    for (TlsIdentity identity : List.of(pki.anonymous(), pki.untrusted())) {
      ManagedChannel outside = GrpcChannels.open(List.of(endpoint()), identity);
      try {
        assertThatThrownBy(() -> unary(outside, new byte[1], CallOptions.DEFAULT))
            .isInstanceOfSatisfying(
                StatusRuntimeException.class,
                e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
      } finally {
        outside.shutdownNow();
      }
    }
  }

  @Test
  void servesConcurrentCalls() throws Exception {
    int threads = 16;
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int t = 0; t < threads; t++) {
      byte[] message = new byte[100 + t];
      all.add(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 200; i++) {
              CallOptions options =
                  CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
              assertThat(unary(channel, message, options)).isEqualTo(message);
            }
          }));
    }
    CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get();
  }

  /** Waits until the counter has stopped changing. */
  private static void awaitSteady(AtomicInteger number) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    long steadySince = System.nanoTime();
    int last = number.get();
    while (System.nanoTime() - steadySince < TimeUnit.MILLISECONDS.toNanos(400)) {
      int now = number.get();
      if (now != last) {
        last = now;
        steadySince = System.nanoTime();
      }
      assertThat(System.nanoTime()).as("never stabilized").isLessThan(deadline);
      Thread.onSpinWait();
    }
  }

  /** Collects the responses as text. */
  private static final class ResponseCollector implements StreamObserver<byte[]> {
    private final BlockingQueue<String> queue = new LinkedBlockingQueue<>();

    String next() throws InterruptedException {
      return queue.poll(DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void onNext(byte[] value) {
      queue.add(new String(value, UTF_8));
    }

    @Override
    public void onError(Throwable cause) {
      queue.add(cause.toString());
    }

    @Override
    public void onCompleted() {
      queue.add("completed");
    }
  }
}
