package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.server.discovery.SrvResolver;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Starts members in this process from etcd command lines, and records the warnings that they log.
 */
final class FlagCluster implements AutoCloseable {
  private final Path directory;
  private final List<Integer> ports;
  private final List<EtcdServer> servers = new CopyOnWriteArrayList<>();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger("kontiki.kvstore.server");

  private SrvResolver resolver = new SrvResolver(List.of(), List.of());

  FlagCluster(Path directory) throws IOException {
    this.directory = directory;
    this.ports = TestPortAllocator.take(9);
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
  }

  /** Replaces $1 to $9 with free ports, and $DIR with the directory. */
  String expand(String text) {
    String expanded = text.replace("$DIR", directory.toString());
    for (int i = 1; i <= ports.size(); i++) {
      expanded = expanded.replace("$" + i, String.valueOf(port(i)));
    }
    return expanded;
  }

  /** Starts the only DNS server that the members query, with the search domain "test". */
  TestDnsServer startDns() throws IOException {
    TestDnsServer dns = new TestDnsServer(port(9));
    resolver =
        new SrvResolver(List.of(new InetSocketAddress("127.0.0.1", port(9))), List.of("test"));
    return dns;
  }

  int port(int number) {
    return ports.get(number - 1);
  }

  /** Parses the flags, with $DIR/system-ca.crt as the system's CA bundle. */
  EtcdConfig config(String flags) {
    EtcdCommand command = new EtcdCommand();
    new CommandLine(command).parseArgs(expand(flags).split(" +"));
    command.certificates.systemCaFile = expand("$DIR/system-ca.crt");
    command.discovery.resolver = () -> resolver;
    return command.config();
  }

  /** Returns the flags of member mN, which serves clients without TLS on port $N. */
  static String member(int number, String peerUrl) {
    return "--name m%1$d --data-dir $DIR/m%1$d --listen-client-urls http://127.0.0.1:$%1$d --listen-peer-urls %2$s "
        .formatted(number, peerUrl);
  }

  EtcdServer start(String flags) {
    EtcdServer server =
        EtcdServer.start(config(flags), InstantSource.system(), Throwable::printStackTrace);
    servers.add(server);
    return server;
  }

  /** Starts the members at the same time, and waits until they are ready. */
  void startAll(String... members) throws InterruptedException {
    List<CompletableFuture<EtcdServer>> starting =
        Stream.of(members)
            .map(flags ->
                CompletableFuture.supplyAsync(() -> start(flags), Thread::startVirtualThread))
            .toList();
    for (CompletableFuture<EtcdServer> server : starting) {
      assertThat(server.join().awaitReady(TestCluster.TIMEOUT)).isTrue();
    }
  }

  /** Returns a client for port $N, without TLS. */
  KvClient client(int number) {
    return new KvClient(
        GrpcChannels.open(
            List.of(URI.create("http://127.0.0.1:" + port(number))), TlsIdentity.trusting()),
        TestCluster.TIMEOUT,
        RetryPolicy.DEFAULT);
  }

  /** Asserts that a write to one member can be read from the other. */
  void assertReplicates(int from, int to) {
    ByteString value = ByteString.copyFromUtf8(UUID.randomUUID().toString());
    try (KvClient writer = client(from);
        KvClient reader = client(to)) {
      writer.put(ByteString.copyFromUtf8("replicated"), value);
      assertThat(reader.range(KeyRange.single("replicated")).getKvs(0).getValue()).isEqualTo(value);
    }
  }

  /** Sends an HTTP/1.0 request to port $N, and returns the whole response. */
  String http(int number, String methodAndPath, String body, String... headers) throws IOException {
    String request =
        methodAndPath
            + " HTTP/1.0\r\n"
            + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining())
            + "Content-Length: "
            + body.length()
            + "\r\n\r\n"
            + body;
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(number))) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the body of the response to a GET request. */
  String get(int number, String path) throws IOException {
    return http(number, "GET " + path, "").split("\r\n\r\n", 2)[1];
  }

  List<String> warnings() {
    return log.list.stream()
        .filter(event -> event.getLevel().equals(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  void stopAll() {
    servers.forEach(EtcdServer::close);
    servers.clear();
  }

  @Override
  public void close() {
    stopAll();
    logger.detachAppender(log);
  }
}
