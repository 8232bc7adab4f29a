package kontiki.orchestrator.apiserver.connect;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.ResponseBody;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import kontiki.pki.transport.streams.WebSocketConnection;

/**
 * A fake of node kn1: serves the kubelet API over HTTPS on loopback, backed by a container runtime
 * that supports a few commands.
 */
final class FakeKubelet implements AutoCloseable {
  static final int PIECE_BYTES = 32 * 1024;

  private final TlsServer server;

  /** The method, path and query of each request. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  /** One permit for each chunk that the flood command has written. */
  final Semaphore floodChunks = new Semaphore(0);

  /** The headers of the last request. */
  volatile Headers headers = Headers.empty();

  /** Signaled when the reader of a followed log disconnects. */
  final CountDownLatch followClosed = new CountDownLatch(1);

  FakeKubelet(PkiDirectory pki) throws IOException {
    this.server =
        TlsServer.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .identity(
                TlsIdentity.load(
                    pki.certificate(CertificateSet.API_SERVER_NODE, "kn1"),
                    pki.key(CertificateSet.API_SERVER_NODE, "kn1"),
                    pki.caCertificate(CertificateSet.API_SERVER_NODE)))
            .clientAuth(TlsServer.ClientAuth.REQUIRED)
            .http(this::serve)
            .start();
  }

  int port() {
    return server.addresses().getFirst().getPort();
  }

  /** Creates the Node object. */
  void register(TestClient client) throws Exception {
    client
        .post("/api/v1/nodes", "{'apiVersion':'v1','kind':'Node','metadata':{'name':'kn1'}}")
        .ok();
    client
        .patch(
            "/api/v1/nodes/kn1/status",
            "merge-patch",
            "{'status':{'addresses':[{'type':'InternalIP','address':'127.0.0.1'}],"
                + "'daemonEndpoints':{'kubeletEndpoint':{'Port':%d}}}}".formatted(port()))
        .ok();
  }

  private void serve(HttpExchange exchange) throws Exception {
    String query = exchange.rawQuery().isEmpty() ? "" : "?" + exchange.rawQuery();
    requests.add(exchange.method() + " " + exchange.path() + query);
    headers = exchange.headers();
    String[] path = exchange.path().split("/");
    switch (path.length > 1 ? path[1] : "") {
      case "exec", "attach" -> command(exchange);
      case "portForward" -> ports(exchange);
      default -> {
        if (exchange.query("follow").isPresent()) {
          follow(exchange);
        } else {
          exchange.respond(200, exchange.method() + " " + exchange.path() + query);
        }
      }
    }
  }

  /** Streams a log until its reader disconnects. */
  private void follow(HttpExchange exchange) throws Exception {
    CountDownLatch gone = new CountDownLatch(1);
    try (ResponseBody log = exchange.stream(200, Headers.empty())) {
      log.write("first".getBytes(StandardCharsets.UTF_8));
      log.flush();
      exchange.onClose(gone::countDown);
      gone.await();
    } finally {
      followClosed.countDown();
    }
  }

  private void command(HttpExchange exchange) throws Exception {
    List<String> command = exchange.query().getOrDefault("command", List.of("cat"));
    if (command.getFirst().equals("gone")) {
      exchange.respond(500, "container not found (\"c\")");
      return;
    }
    List<String> offered = WebSocketConnection.offered(exchange.headers());
    if (!offered.isEmpty()) {
      webSocket(exchange, offered.getFirst(), command);
      return;
    }
    SpdyPeer peer = SpdyPeer.upgrade(exchange, "v4.channel.k8s.io");
    int wanted = 1;
    // A terminal merges stdout and stderr, and has a resize stream.
    String second = exchange.query("tty").isPresent() ? "tty" : "error";
    for (String stream : List.of("input", "output", second)) {
      wanted += exchange.query(stream).isPresent() ? 1 : 0;
    }
    Map<String, SpdyPeer.Stream> streams = new HashMap<>();
    for (int i = 0; i < wanted; i++) {
      SpdyPeer.Stream stream = peer.accept();
      streams.put(stream.header("streamtype"), stream);
    }
    int exit = run(command, streams);
    String status =
        exit == 0
            ? "{'metadata':{},'status':'Success'}"
            : ("{'metadata':{},'status':'Failure','message':'command terminated with non-zero exit"
                   + " code','reason':'NonZeroExitCode','details':{'causes':[{'reason':'ExitCode','message':'%d'}]}}")
                .formatted(exit);
    streams.get("error").write(status.replace('\'', '"').getBytes(StandardCharsets.UTF_8), true);
  }

  private int run(List<String> command, Map<String, SpdyPeer.Stream> streams) throws Exception {
    SpdyPeer.Stream out = streams.get("stdout");
    switch (command.getFirst()) {
      case "echo" -> {
        String words = String.join(" ", command.subList(1, command.size())) + "\n";
        out.write(words.getBytes(StandardCharsets.UTF_8), false);
      }
      case "cat" -> {
        SpdyPeer.Stream in = streams.get("stdin");
        for (Optional<byte[]> piece = in.take(); piece.isPresent(); piece = in.take()) {
          out.write(piece.get(), false);
        }
      }
      case "flood" -> {
        byte[] much = new byte[PIECE_BYTES];
        for (int i = 0; i < Integer.parseInt(command.get(1)); i++) {
          out.write(much, false);
          floodChunks.release();
        }
      }
      case "size" -> out.write(streams.get("resize").take().orElseThrow(), false);
      case "exit" -> {
        streams.get("stderr").write("it failed\n".getBytes(StandardCharsets.UTF_8), false);
        out.write(new byte[0], true);
        return Integer.parseInt(command.get(1));
      }
      default -> throw new IllegalArgumentException("no such command: " + command);
    }
    out.write(new byte[0], true);
    return 0;
  }

  /** Responds on the stdout channel. */
  private static void webSocket(HttpExchange exchange, String protocol, List<String> command)
      throws IOException {
    try (WebSocketConnection client =
        new WebSocketConnection(
            exchange.upgrade(WebSocketConnection.accept(exchange.headers(), protocol)))) {
      client.send(new byte[] {1}, String.join(" ", command).getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Each port responds with its number and the data it received. */
  private static void ports(HttpExchange exchange) throws Exception {
    if (!WebSocketConnection.offered(exchange.headers()).isEmpty()) {
      webSocket(exchange, "v4.channel.k8s.io", List.of("port", exchange.rawQuery()));
      return;
    }
    SpdyPeer peer = SpdyPeer.upgrade(exchange, "portforward.k8s.io");
    List<SpdyPeer.Stream> pair = new ArrayList<>();
    while (!exchange.isClosed()) {
      SpdyPeer.Stream stream;
      try {
        stream = peer.accept();
      } catch (IOException e) {
        return;
      }
      pair.add(stream);
      if (pair.size() == 2) {
        SpdyPeer.Stream errors =
            pair.get(0).header("streamtype").equals("error") ? pair.get(0) : pair.get(1);
        SpdyPeer.Stream data = errors == pair.get(0) ? pair.get(1) : pair.get(0);
        pair.clear();
        String output = new String(data.take().orElseThrow(), StandardCharsets.UTF_8);
        String response = data.header("port") + " heard " + output;
        data.write(response.getBytes(StandardCharsets.UTF_8), true);
        errors.write(new byte[0], true);
      }
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
