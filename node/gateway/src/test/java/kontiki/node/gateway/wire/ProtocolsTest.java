package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import kontiki.base.tls.InsecureTrustManager;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.Duplex;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests HTTP/2, TLS, gRPC and WebSockets through the gateway. */
@Timeout(60)
class ProtocolsTest {
  private TestGateway gateway;

  @BeforeEach
  void start() throws IOException {
    gateway = new TestGateway();
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void servesHttp2OverTls() throws Exception {
    SelfSignedCertificates.Pair pair = TestGateway.pair("localhost");
    gateway.serveCertificate("localhost", pair);
    SSLContext trust = TlsIdentity.ofPem(null, null, pair.certificates()).sslContext();
    try (TestBackendServer pod =
            TestBackendServer.of(exchange ->
                exchange.respond(
                    200,
                    exchange.header("x-forwarded-proto").orElse("")
                        + " "
                        + exchange.authority().replaceAll(":.*", "")
                        + " "
                        + exchange.body().readAllBytes().length));
        HttpClient client = HttpClient.newBuilder().sslContext(trust).build()) {
      gateway.serve(pod.address());
      URI uri = URI.create("https://localhost:" + gateway.securePort() + "/");
      List<CompletableFuture<HttpResponse<String>>> responses =
          IntStream.range(0, 50)
              .mapToObj(i ->
                  client.sendAsync(
                      HttpRequest.newBuilder(uri)
                          .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[i * 10_000]))
                          .build(),
                      BodyHandlers.ofString()))
              .toList();
      for (int i = 0; i < responses.size(); i++) {
        HttpResponse<String> response = responses.get(i).join();
        assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(response.body()).isEqualTo("https localhost " + i * 10_000);
      }
    }
  }

  @Test
  void selectsCertificateBySni() throws Exception {
    SelfSignedCertificates.Pair first = TestGateway.pair("a.example");
    gateway.serveCertificate("a.example", first);
    X509Certificate shown = presentedCertificate("a.example");
    assertThat(names(shown)).contains("a.example");
    assertThat(names(presentedCertificate("b.example"))).contains("nobody.example");
    gateway.serveCertificate("a.example", TestGateway.pair("a.example"));
    assertThat(presentedCertificate("a.example")).as("a renewed certificate").isNotEqualTo(shown);
  }

  private static String names(X509Certificate certificate) throws Exception {
    return String.valueOf(certificate.getSubjectAlternativeNames());
  }

  private X509Certificate presentedCertificate(String host) throws Exception {
    SSLContext insecure = SSLContext.getInstance("TLS");
    insecure.init(null, new TrustManager[] {new InsecureTrustManager()}, null);
    try (SSLSocket socket =
        (SSLSocket) insecure.getSocketFactory().createSocket("127.0.0.1", gateway.securePort())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(host)));
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void proxiesWebSockets() throws Exception {
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    try (TestBackendServer pod =
            TestBackendServer.of(exchange -> {
              // Echoes the frames without their masks, which only clients use.
              Duplex socket = exchange.upgrade(accept(exchange.header("sec-websocket-key")));
              byte[] head = socket.in().readNBytes(6);
              byte[] text = socket.in().readNBytes(head[1] & 0x7f);
              for (int i = 0; i < text.length; i++) {
                text[i] ^= head[2 + i % 4];
              }
              socket.out().write(new byte[] {head[0], (byte) text.length});
              socket.out().write(text);
              socket.out().flush();
              socket.in().read();
            });
        HttpClient client = HttpClient.newHttpClient()) {
      gateway.serve(pod.address());
      WebSocket socket =
          client
              .newWebSocketBuilder()
              .buildAsync(
                  URI.create("ws://127.0.0.1:" + gateway.plainPort() + "/"),
                  new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(
                        WebSocket from, CharSequence text, boolean last) {
                      received.add(text.toString());
                      return WebSocket.Listener.super.onText(from, text, last);
                    }
                  })
              .join();
      socket.sendText("hello", true).join();
      assertThat(received.take()).isEqualTo("hello");
      socket.abort();
    }
  }

  private static Headers accept(Optional<String> key) throws Exception {
    byte[] hash =
        MessageDigest.getInstance("SHA-1")
            .digest(
                (key.orElseThrow() + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")
                    .getBytes(StandardCharsets.US_ASCII));
    return Headers.of(
        "connection", "Upgrade",
        "upgrade", "websocket",
        "sec-websocket-accept", Base64.getEncoder().encodeToString(hash));
  }

  private static final MethodDescriptor.Marshaller<String> TEXT =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(String value) {
          return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
          try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private static MethodDescriptor<String, String> method(
      String name, MethodDescriptor.MethodType type) {
    return MethodDescriptor.newBuilder(TEXT, TEXT)
        .setFullMethodName("test.Echo/" + name)
        .setType(type)
        .build();
  }

  private static final MethodDescriptor<String, String> TALK =
      method("Talk", MethodDescriptor.MethodType.BIDI_STREAMING);
  private static final MethodDescriptor<String, String> REFUSE =
      method("Refuse", MethodDescriptor.MethodType.UNARY);

  @Test
  void proxiesGrpcCallsWithTrailers() throws Exception {
    ServerServiceDefinition echo =
        ServerServiceDefinition.builder("test.Echo")
            .addMethod(TALK, ServerCalls.asyncBidiStreamingCall(ProtocolsTest::talk))
            .addMethod(
                REFUSE,
                ServerCalls.asyncUnaryCall((text, responses) -> {
                  Metadata trailers = new Metadata();
                  trailers.put(Metadata.Key.of("why", Metadata.ASCII_STRING_MARSHALLER), text);
                  responses.onError(
                      Status.FAILED_PRECONDITION
                          .withDescription("no")
                          .asRuntimeException(trailers));
                }))
            .build();
    ManagedChannel channel =
        GrpcChannels.open(List.of(gateway.uri("")), TlsIdentity.ofPem(null, null, null));
    try (TestBackendServer pod = TestBackendServer.of(echo)) {
      gateway.serve(pod.address());
      BlockingQueue<String> received = new LinkedBlockingQueue<>();
      StreamObserver<String> talk =
          ClientCalls.asyncBidiStreamingCall(
              channel.newCall(TALK, CallOptions.DEFAULT), new RecordingListener(received));
      for (String word : List.of("one", "two")) {
        talk.onNext(word);
        assertThat(received.take()).as("while the call is in progress").isEqualTo(word);
      }
      talk.onCompleted();
      assertThat(received.take()).isEqualTo("end");
      assertThatThrownBy(
              () -> ClientCalls.blockingUnaryCall(channel, REFUSE, CallOptions.DEFAULT, "reason"))
          .isInstanceOfSatisfying(
              StatusRuntimeException.class,
              refusal -> {
                assertThat(refusal.getStatus().getCode())
                    .isEqualTo(Status.Code.FAILED_PRECONDITION);
                assertThat(refusal.getTrailers().toString()).contains("why=reason");
              });
    } finally {
      channel.shutdownNow();
    }
  }

  private static StreamObserver<String> talk(StreamObserver<String> responses) {
    return new StreamObserver<>() {
      @Override
      public void onNext(String text) {
        responses.onNext(text);
      }

      @Override
      public void onError(Throwable failure) {
        responses.onError(failure);
      }

      @Override
      public void onCompleted() {
        responses.onCompleted();
      }
    };
  }

  private record RecordingListener(BlockingQueue<String> received)
      implements StreamObserver<String> {
    @Override
    public void onNext(String text) {
      received.add(text);
    }

    @Override
    public void onError(Throwable failure) {
      received.add("failed: " + failure);
    }

    @Override
    public void onCompleted() {
      received.add("end");
    }
  }

  @Test
  void closingGatewayClosesIdleHttp2BackendConnections() throws IOException {
    try (ServerSocket pod = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      pod.setSoTimeout(20_000);
      Socket connection;
      try (TestGateway closing = new TestGateway();
          Socket client = closing.connect()) {
        InetSocketAddress address = new InetSocketAddress(pod.getInetAddress(), pod.getLocalPort());
        closing.serve(
            new RouteBackend("default/web:80", true, Optional.empty(), List.of(address), 503, ""));
        client
            .getOutputStream()
            .write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        connection = pod.accept();
        connection.setSoTimeout(10_000);
        // Waits for the end of a HEADERS frame header: type 1, END_HEADERS, on stream 3.
        TestGateway.readUntil(connection.getInputStream(), "\1\4\0\0\0\3");
        // An empty SETTINGS frame, then the status 200 on that stream.
        connection
            .getOutputStream()
            .write(HexFormat.of().parseHex("000000040000000000" + "00000101050000000388"));
        assertThat(TestGateway.readUntil(client.getInputStream(), "\r\n\r\n"))
            .startsWith("HTTP/1.1 200 ");
      }
      try (connection) {
        assertThatCode(connection.getInputStream()::readAllBytes).doesNotThrowAnyException();
      }
    }
  }
}
