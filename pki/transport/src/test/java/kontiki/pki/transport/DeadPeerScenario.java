package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.Poller;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Two processes in network namespaces of their own, with connections of every kind between them.
 * The far process is first paused. Then its address is removed, so that its kernel drops all
 * packets without a response. The near process prints when each of its connections failed.
 */
final class DeadPeerScenario {
  static final String NEAR = "192.0.2.1";
  static final String FAR = "192.0.2.2";
  private static final int HTTP_PORT = 6443;
  private static final int MEMBER_PORT = 2380;
  private static final int CONNECTIONS = 13;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Longer than the timeout of components. */
  private static final Duration PAUSE = Duration.ofSeconds(6);

  private static final byte[] EMPTY = {};

  private final TestPki pki;
  private final Map<String, Long> failedAt = new ConcurrentHashMap<>();
  private final ScheduledExecutorService writers = Executors.newScheduledThreadPool(2);
  private volatile boolean isWindowOpenAgain;

  private DeadPeerScenario(TestPki pki) {
    this.pki = pki;
  }

  static ProcessBuilder inNewNamespace(String role, Path pki) {
    return new ProcessBuilder(
        "unshare",
        "--net",
        // A paused process would not notice that its parent has exited.
        "setpriv",
        "--pdeathsig=KILL",
        System.getProperty("java.home") + "/bin/java",
        "-XX:TieredStopAtLevel=1",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        System.getProperty("java.class.path"),
        DeadPeerScenario.class.getName(),
        role,
        pki.toString());
  }

  public static void main(String[] arguments) {
    Path directory = Path.of(arguments[1]);
    try {
      shell("ip link set lo up");
      var scenario = new DeadPeerScenario(new TestPki(PkiDirectory.open(directory)));
      if (arguments[0].equals("far")) {
        scenario.runFar();
      } else {
        scenario.runNear(arguments[0].equals("component"), directory);
      }
    } catch (Exception e) {
      e.printStackTrace(System.err);
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private void runFar() throws Exception {
    serve();
    System.out.println("step");
    var _ = System.in.read();
    URI near = URI.create("https://" + NEAR + ":" + HTTP_PORT);
    TlsIdentity component = pki.identity(CertificateSet.API_SERVER, "scheduler");
    var idle = new Http2Client(component, near);
    var writing = new Http1Client(component, near, null, null);
    var user = new Http2Client(pki.admin(), near);
    var _ = idle.send("GET", "/accepted-idle", Headers.empty(), EMPTY, TIMEOUT);
    var _ = writing.send("GET", "/accepted-writing", Headers.empty(), EMPTY, TIMEOUT);
    var _ = user.send("GET", "/accepted-user", Headers.empty(), EMPTY, TIMEOUT);
    var _ = connectAsMember(NEAR);
    System.out.println("step");
    var _ = System.in.read();
  }

  private void runNear(boolean isComponent, Path directory) throws Exception {
    if (isComponent) {
      DeadPeerDetection.runAsComponent();
    }
    Process far =
        inNewNamespace("far", directory).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String pid = Long.toString(far.pid());
    serve();
    awaitStep(far);
    link(pid);
    far.getOutputStream().write('\n');
    far.getOutputStream().flush();
    awaitStep(far);
    UpgradedConnection unread = connect(URI.create("https://" + FAR + ":" + HTTP_PORT));

    shell("kill -STOP " + pid);
    start("upgraded-unread", () -> fillWindowAndWait(unread));
    var _ = Poller.until(PAUSE, () -> !failedAt.isEmpty());
    shell("kill -CONT " + pid);
    var _ = Poller.until(TIMEOUT, () -> isWindowOpenAgain || !failedAt.isEmpty());

    long death = System.nanoTime();
    shell("nsenter -t " + pid + " -n ip address flush dev far");
    int expected = isComponent ? CONNECTIONS - 1 : CONNECTIONS;
    var _ = Poller.until(Duration.ofSeconds(40), () -> failedAt.size() >= expected);
    failedAt.forEach(
        (name, at) -> System.out.println("failed " + name + " " + (at - death) / 1_000_000));
  }

  /** Writes more than the buffers of both kernels hold. */
  private void fillWindowAndWait(UpgradedConnection connection) throws IOException {
    connection.out().write(new byte[32 << 20]);
    isWindowOpenAgain = true;
    var _ = connection.in().read();
  }

  private static void awaitStep(Process far) throws IOException {
    String line;
    do {
      line = far.inputReader(UTF_8).readLine();
      if (line == null) {
        throw new IOException("the far process has exited");
      }
    } while (!line.equals("step"));
  }

  /** The permanent neighbor entry keeps the near kernel from learning of the death through ARP. */
  private static void link(String pid) throws IOException {
    shell(
        """
        ip link add near type veth peer name far address 02:00:00:00:00:02 netns %1$s
        ip address add %2$s/24 dev near
        ip link set near up
        ip neighbor add %3$s lladdr 02:00:00:00:00:02 dev near nud permanent
        nsenter -t %1$s -n sh -ec 'ip address add %3$s/24 dev far; ip link set far up'
        """
            .formatted(pid, NEAR, FAR));
  }

  private static void shell(String script) throws IOException {
    var _ = CommandRunner.run("sh", "-ec", script);
  }

  private void serve() throws IOException {
    var _ =
        TlsServer.builder()
            .listen(new InetSocketAddress(HTTP_PORT))
            .identity(pki.server())
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .grpc(List.of(new EchoService().definition()))
            .http(this::handle)
            .start();
    var _ =
        FrameServer.start(
            "members",
            List.of(new InetSocketAddress(MEMBER_PORT)),
            pki.server(),
            1024,
            recording("member-accepted"));
  }

  private void handle(HttpExchange exchange) throws IOException, InterruptedException {
    if (exchange.path().equals("/upgrade")) {
      var _ = exchange.upgrade(upgradeHeaders()).in().transferTo(OutputStream.nullOutputStream());
      return;
    }
    var closed = new CountDownLatch(1);
    exchange.onClose(closed::countDown);
    ResponseBody body = exchange.stream(200, Headers.empty());
    body.flush();
    if (exchange.path().equals("/accepted-writing")) {
      keepWriting(body);
    }
    closed.await();
    recordFailure(exchange.path().substring(1));
  }

  /** Opens a connection with each client. Returns one that is yet to be used. */
  private UpgradedConnection connect(URI far) throws Exception {
    TlsIdentity admin = pki.admin();
    Headers none = Headers.empty();
    read(
        "http1",
        new Http1Client(admin, far, null, null).send("GET", "/", none, EMPTY, TIMEOUT).body());
    read("http2", new Http2Client(admin, far).send("GET", "/", none, EMPTY, TIMEOUT).body());
    var request = HttpRequest.newBuilder(far).build();
    HttpsClient https = HttpsClient.create(admin);
    read("jdk-client", https.send(request).body());
    read("insecure-client", new InsecureHttpClient().send(request).body());
    var upgrade = new UpgradedConnection.Request("GET", far.resolve("/upgrade"), upgradeHeaders());
    read("upgraded-idle", https.upgrade(upgrade).in());
    UpgradedConnection writing = https.upgrade(upgrade);
    read("upgraded-writing", writing.in());
    keepWriting(writing.out());
    FrameConnection member = connectAsMember(FAR);
    var _ =
        writers.scheduleWithFixedDelay(
            () -> member.send(new byte[1]), 0, 100, TimeUnit.MILLISECONDS);
    callWithGrpc(far);
    return https.upgrade(upgrade);
  }

  private void callWithGrpc(URI far) throws Exception {
    var echoed = new CountDownLatch(1);
    var call =
        GrpcChannels.open(List.of(far), pki.admin()).newCall(EchoService.BIDI, CallOptions.DEFAULT);
    var responses =
        new StreamObserver<byte[]>() {
          @Override
          public void onNext(byte[] message) {
            echoed.countDown();
          }

          @Override
          public void onError(Throwable cause) {
            recordFailure("grpc");
            echoed.countDown();
          }

          @Override
          public void onCompleted() {}
        };
    ClientCalls.asyncBidiStreamingCall(call, responses).onNext(new byte[1]);
    echoed.await();
  }

  private FrameConnection connectAsMember(String host) throws Exception {
    return new FrameClient("member", pki.admin(), 1024, TIMEOUT, TIMEOUT)
        .connect(host, MEMBER_PORT, recording("member-opened"))
        .get();
  }

  private FrameHandler recording(String name) {
    return new FrameHandler() {
      @Override
      public void received(FrameConnection connection, byte[] frame) {}

      @Override
      public void closed(FrameConnection connection) {
        recordFailure(name);
      }
    };
  }

  private static Headers upgradeHeaders() {
    return Headers.builder().add("connection", "upgrade").add("upgrade", "test").build();
  }

  /** Keeps data unacknowledged after the peer's death, which suspends TCP keepalive. */
  private void keepWriting(OutputStream out) {
    Runnable write =
        () -> {
          try {
            out.write(0);
            out.flush();
          } catch (IOException e) {
            throw new UncheckedIOException("this exception cancels the further writes", e);
          }
        };
    var _ = writers.scheduleWithFixedDelay(write, 0, 100, TimeUnit.MILLISECONDS);
  }

  private void read(String name, InputStream in) {
    start(name, in::read);
  }

  private interface Transfer {
    void run() throws IOException;
  }

  /** Runs the transfer on a thread. Only an exception is a failure: the end of a stream is not. */
  private void start(String name, Transfer transfer) {
    Thread.ofPlatform()
        .start(() -> {
          try {
            transfer.run();
          } catch (IOException e) {
            System.out.println(name + ": " + e);
            recordFailure(name);
          }
        });
  }

  private void recordFailure(String name) {
    failedAt.putIfAbsent(name, System.nanoTime());
  }
}
