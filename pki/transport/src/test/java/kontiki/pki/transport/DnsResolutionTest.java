package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connections to peers that are addressed by DNS name. */
@Timeout(60)
class DnsResolutionTest {
  /** A SAN of the test server's certificate. */
  private static final String NAME = "kubernetes.default.svc";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path tempDir;
  private TestPki pki;

  @BeforeEach
  void createCertificates() {
    pki = TestPki.create(tempDir);
  }

  private TlsServer serve(String address, int port) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress(InetAddress.ofLiteral(address), port))
        .identity(pki.server())
        .http(x -> x.respond(200, "ok"))
        .grpc(List.of(new EchoService().definition()))
        .start();
  }

  private static String echo(ManagedChannel channel) {
    CallOptions patient =
        CallOptions.DEFAULT
            .withWaitForReady()
            .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    return new String(
        ClientCalls.blockingUnaryCall(channel, EchoService.UNARY, patient, "hello".getBytes(UTF_8)),
        UTF_8);
  }

  /** A restarted pod gets a new IP address in the same way. */
  @Test
  void channelFollowsDnsChange() throws Exception {
    FakeDnsProvider.put(NAME, "127.0.0.1");
    ManagedChannel channel;
    int port;
    try (TlsServer first = serve("127.0.0.1", 0)) {
      port = first.addresses().getFirst().getPort();
      channel = GrpcChannels.open(List.of(URI.create("https://" + NAME + ":" + port)), pki.admin());
      assertThat(echo(channel)).isEqualTo("hello");
    }
    FakeDnsProvider.put(NAME, "127.0.0.2");
    try (TlsServer second = serve("127.0.0.2", port)) {
      assertThat(second.addresses()).hasSize(1);
      assertThat(echo(channel)).isEqualTo("hello");
    } finally {
      assertThat(channel.shutdownNow().isShutdown()).isTrue();
    }
  }

  @Test
  void slowDnsLookupDoesNotBlockOtherConnections() throws Exception {
    CompletableFuture<InetAddress> unanswered = new CompletableFuture<>();
    FakeDnsProvider.put("lost.test", unanswered);
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    FrameHandler echo =
        new FrameHandler() {
          @Override
          public void received(FrameConnection connection, byte[] frame) {
            connection.send(frame);
          }

          @Override
          public void closed(FrameConnection connection) {}
        };
    FrameHandler asker =
        new FrameHandler() {
          @Override
          public void received(FrameConnection connection, byte[] frame) {
            response.complete(frame);
          }

          @Override
          public void closed(FrameConnection connection) {}
        };
    InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (FrameServer server = FrameServer.start("in", List.of(here), pki.server(), 1_000, echo);
        FrameClient client = new FrameClient("out", pki.admin(), 1_000, TIMEOUT, TIMEOUT)) {
      int port = server.address().getPort();
      // Connect from the thread that serves all connections, as etcd members do.
      CompletableFuture<CompletableFuture<FrameConnection>> lost = new CompletableFuture<>();
      client.execute(() -> lost.complete(client.connect("lost.test", port, asker)));
      client.connect("localhost", port, asker).get().send("hello".getBytes(UTF_8));
      assertThat(response.get()).asString(UTF_8).isEqualTo("hello");
      assertThat(lost.get()).isNotDone();
    } finally {
      unanswered.complete(InetAddress.getLoopbackAddress());
    }
  }
}
