package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Certificates and CAs change while connections are open. */
@Timeout(60)
@Tag("long")
class CertificateReloadTest {
  private static final int DEADLINE_SECONDS = 20;

  @TempDir Path tempDir;
  private TestPki oldPki;
  private TestPki newPki;
  private Path chain;
  private Path key;
  private Path trust;
  private TlsIdentity identity;

  @BeforeEach
  void createTwoClusters() throws IOException {
    oldPki = TestPki.create(tempDir.resolve("old"));
    newPki = TestPki.create(tempDir.resolve("young"));
    chain = tempDir.resolve("server.crt");
    key = tempDir.resolve("server.key");
    trust = tempDir.resolve("ca.crt");
    install(oldPki);
    identity = TlsIdentity.load(chain, key, trust);
  }

  private void install(TestPki pki) throws IOException {
    replace(pki.directory().key(CertificateSet.API_SERVER, "apiserver"), key);
    replace(pki.directory().certificate(CertificateSet.API_SERVER, "apiserver"), chain);
    replace(pki.directory().caCertificate(CertificateSet.API_SERVER), trust);
  }

  private static void replace(Path source, Path target) throws IOException {
    Path beside = target.resolveSibling("new");
    Files.copy(source, beside, StandardCopyOption.REPLACE_EXISTING);
    Files.move(beside, target, StandardCopyOption.ATOMIC_MOVE);
  }

  private TlsServer server(TlsIdentity own) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress("127.0.0.1", 0))
        .identity(own)
        .http(x -> x.respond(200, "ok"))
        .grpc(List.of(new EchoService().definition()))
        .start();
  }

  private static URI uri(TlsServer server) {
    return URI.create("https://localhost:" + server.addresses().getFirst().getPort());
  }

  private static String call(ManagedChannel channel) {
    byte[] response =
        ClientCalls.blockingUnaryCall(
            channel, EchoService.UNARY, CallOptions.DEFAULT, "hello".getBytes(UTF_8));
    return new String(response, UTF_8);
  }

  /**
   * The CA and the leaf certificate change. An open stream continues, and new connections must use
   * the new CA.
   */
  @Test
  void rotatesCaWhileStreamIsOpen() throws Exception {
    BlockingQueue<String> responses = new LinkedBlockingQueue<>();
    try (TlsServer server = server(identity)) {
      ManagedChannel before = GrpcChannels.open(List.of(uri(server)), oldPki.admin());
      StreamObserver<byte[]> requests =
          ClientCalls.asyncBidiStreamingCall(
              before.newCall(EchoService.BIDI, CallOptions.DEFAULT),
              new QueueingObserver(responses));
      requests.onNext("one".getBytes(UTF_8));
      assertThat(responses.poll(DEADLINE_SECONDS, TimeUnit.SECONDS)).isEqualTo("one");

      install(newPki);
      identity.reload();

      ManagedChannel after = GrpcChannels.open(List.of(uri(server)), newPki.admin());
      ManagedChannel late = GrpcChannels.open(List.of(uri(server)), oldPki.admin());
      assertThat(call(after)).isEqualTo("hello");
      assertThatThrownBy(() -> call(late)).isInstanceOf(StatusRuntimeException.class);
      requests.onNext("two".getBytes(UTF_8));
      assertThat(responses.poll(DEADLINE_SECONDS, TimeUnit.SECONDS)).isEqualTo("two");
      List.of(before, after, late).forEach(ManagedChannel::shutdownNow);
    }
  }

  /** The test never calls reload: handshakes check the files. */
  @Test
  void reloadsChangedFilesAutomatically() throws Exception {
    try (TlsServer server = server(identity)) {
      install(newPki);
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
      while (!canConnect(server, newPki.admin())) {
        assertThat(System.nanoTime()).as("never reloaded").isLessThan(deadline);
      }
      assertThat(canConnect(server, oldPki.admin())).isFalse();
    }
  }

  private static boolean canConnect(TlsServer server, TlsIdentity own) throws InterruptedException {
    try (HttpsClient client = HttpsClient.create(own);
        InputStream body = client.send(HttpRequest.newBuilder(uri(server)).build()).body()) {
      return body.read() == 'o';
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void clientsReloadTheirIdentity() throws Exception {
    Path clientChain = tempDir.resolve("admin.crt");
    Path clientKey = tempDir.resolve("admin.key");
    replace(oldPki.directory().certificate(CertificateSet.API_SERVER, "admin"), clientChain);
    replace(oldPki.directory().key(CertificateSet.API_SERVER, "admin"), clientKey);
    TlsIdentity own = TlsIdentity.load(clientChain, clientKey, trust);
    try (TlsServer first = server(oldPki.server());
        TlsServer second = server(newPki.server());
        HttpsClient client = HttpsClient.create(own)) {
      HttpRequest toFirst = HttpRequest.newBuilder(uri(first)).build();
      HttpRequest toSecond = HttpRequest.newBuilder(uri(second)).build();
      assertThat(client.send(toFirst).statusCode()).isEqualTo(200);
      assertThatThrownBy(() -> client.send(toSecond)).isInstanceOf(IOException.class);
      replace(newPki.directory().certificate(CertificateSet.API_SERVER, "admin"), clientChain);
      replace(newPki.directory().key(CertificateSet.API_SERVER, "admin"), clientKey);
      replace(newPki.directory().caCertificate(CertificateSet.API_SERVER), trust);
      assertThat(own.reload()).isTrue();
      assertThat(client.send(toSecond).statusCode()).isEqualTo(200);
      assertThatThrownBy(() -> client.send(toFirst)).isInstanceOf(IOException.class);
    }
  }

  /** A request that obtained the HTTP client just before the change is still sent. */
  @Test
  void noRequestIsLostWhileTheIdentityChanges() throws Exception {
    PkiDirectory pki = oldPki.directory();
    CertificateSet set = CertificateSet.API_SERVER;
    TlsIdentity own =
        TlsIdentity.load(
            pki.certificate(set, "controllers"),
            pki.key(set, "controllers"),
            pki.caCertificate(set));
    Renewal renewal = new Renewal(pki, InstantSource.system());
    try (TlsServer server = server(oldPki.server());
        HttpsClient client = HttpsClient.create(own);
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      HttpRequest request = HttpRequest.newBuilder(uri(server)).build();
      AtomicBoolean isOver = new AtomicBoolean();
      List<Future<Integer>> senders = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        senders.add(
            executor.submit(() -> {
              int responses = 0;
              while (!isOver.get()) {
                assertThat(client.send(request).statusCode()).isEqualTo(200);
                responses++;
              }
              return responses;
            }));
      }
      for (int i = 0; i < 40; i++) {
        renewal.renew(new Renewal.Leaf(set, "controllers"));
        own.reload();
      }
      isOver.set(true);
      for (Future<Integer> sender : senders) {
        assertThat(sender.get()).isPositive();
      }
    }
  }

  /** A renewal writes the key first, and a process starts at that moment. */
  @Test
  void startupWaitsForRenewalInProgress() throws Exception {
    replace(newPki.directory().key(CertificateSet.API_SERVER, "apiserver"), key);
    FutureTask<TlsIdentity> loading = new FutureTask<>(() -> TlsIdentity.load(chain, key, trust));
    Thread thread = Thread.ofPlatform().start(loading);
    while (thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    replace(newPki.directory().certificate(CertificateSet.API_SERVER, "apiserver"), chain);
    assertThat(loading.get().certificateChain()).isEqualTo(newPki.server().certificateChain());
  }

  @Test
  void keepsLastGoodIdentityWhenFilesAreInconsistent() throws Exception {
    replace(newPki.directory().certificate(CertificateSet.API_SERVER, "apiserver"), chain);
    assertThat(identity.reload()).isFalse();
    Files.writeString(chain, "not PEM");
    assertThat(identity.reload()).isFalse();
    Files.delete(chain);
    assertThat(identity.reload()).isFalse();
    assertThat(identity.certificateChain()).isEqualTo(oldPki.server().certificateChain());
    assertThat(identity.reloadFailure().orElseThrow()).contains(chain.toString());
    install(newPki);
    assertThat(identity.reload()).isTrue();
    assertThat(identity.reloadFailure()).isEmpty();
    assertThat(identity.certificateChain()).isEqualTo(newPki.server().certificateChain());
  }

  @Test
  void rejectsMismatchedKey() throws Exception {
    replace(newPki.directory().key(CertificateSet.API_SERVER, "apiserver"), key);
    assertThatThrownBy(() -> TlsIdentity.load(chain, key, trust))
        .isInstanceOf(PkiException.class)
        .hasMessage(key + ": the key does not match the certificate");
  }

  @Test
  void rejectsExpiredCertificatesOnBothSides() throws Exception {
    InstantSource longAgo = InstantSource.fixed(Instant.now().minus(Duration.ofDays(400)));
    TestPki expired = TestPki.create(tempDir.resolve("expired"), longAgo);
    try (TlsServer server = server(expired.server())) {
      assertThat(canConnect(server, expired.admin())).isFalse();
    }
    TestPki fresh = TestPki.create(tempDir.resolve("fresh"), longAgo);
    Path leaf = fresh.directory().certificate(CertificateSet.API_SERVER, "apiserver");
    Files.delete(leaf);
    TestPki renewed = TestPki.create(tempDir.resolve("fresh"));
    TlsIdentity oldAdmin =
        TlsIdentity.ofPem(
            Files.readString(expired.directory().certificate(CertificateSet.API_SERVER, "admin")),
            Files.readString(expired.directory().key(CertificateSet.API_SERVER, "admin")),
            Files.readString(renewed.directory().caCertificate(CertificateSet.API_SERVER)));
    try (TlsServer server = server(renewed.server())) {
      assertThat(canConnect(server, renewed.admin())).isTrue();
      assertThat(canConnect(server, oldAdmin)).isFalse();
    }
  }

  @Test
  void reportsExpiredCertificateAndExpiryTime() throws Exception {
    InstantSource longAgo = InstantSource.fixed(Instant.now().minus(Duration.ofDays(400)));
    Path root = tempDir.resolve("aged");
    TestPki aged = TestPki.create(root, longAgo);
    CertificateSet set = CertificateSet.API_SERVER;
    Path oldLeaf =
        Files.copy(aged.directory().certificate(set, "admin"), tempDir.resolve("old.crt"));
    Path oldKey = Files.copy(aged.directory().key(set, "admin"), tempDir.resolve("old.key"));
    TlsIdentity oldServer =
        TlsIdentity.ofPem(
            Files.readString(aged.directory().certificate(set, "apiserver")),
            Files.readString(aged.directory().key(set, "apiserver")),
            Files.readString(aged.directory().caCertificate(set)));
    TestPki renewed = TestPki.create(root);
    TlsIdentity oldAdmin =
        TlsIdentity.load(oldLeaf, oldKey, renewed.directory().caCertificate(set));
    String date = oldAdmin.certificateChain().getFirst().getNotAfter().toInstant().toString();
    try (TlsServer server = server(oldServer);
        HttpsClient client = HttpsClient.create(renewed.admin())) {
      assertThatThrownBy(() -> client.send(HttpRequest.newBuilder(uri(server)).build()))
          .hasMessageContaining("the certificate of CN=kube-apiserver expired on " + date);
    }
    try (TlsServer server = server(renewed.server());
        HttpsClient client = HttpsClient.create(oldAdmin)) {
      assertThatThrownBy(() -> client.send(HttpRequest.newBuilder(uri(server)).build()))
          .hasMessage(oldLeaf + ": expired on " + date);
    }
    assertThat(renewed.admin().expired()).isEmpty();
  }

  /**
   * A client certificate must not work as a serving certificate: each leaf has only the usages that
   * it needs.
   */
  @Test
  void rejectsClientCertificateUsedByServer() throws Exception {
    try (TlsServer server = server(oldPki.admin())) {
      assertThat(canConnect(server, oldPki.admin())).isFalse();
    }
  }

  /** Adds responses to a queue. */
  private record QueueingObserver(BlockingQueue<String> responses)
      implements StreamObserver<byte[]> {
    @Override
    public void onNext(byte[] value) {
      responses.add(new String(value, UTF_8));
    }

    @Override
    public void onError(Throwable cause) {
      responses.add(cause.toString());
    }

    @Override
    public void onCompleted() {
      responses.add("completed");
    }
  }
}
