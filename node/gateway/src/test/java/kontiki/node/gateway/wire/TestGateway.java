package kontiki.node.gateway.wire;

import io.netty.handler.ssl.SslContext;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import kontiki.node.gateway.route.Action;
import kontiki.node.gateway.route.Backend;
import kontiki.node.gateway.route.Condition;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.PathRule;
import kontiki.node.gateway.route.Policy;
import kontiki.node.gateway.route.Route;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.route.Router;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfMade;

/** A gateway on loopback whose routes and certificates a test can change at any time. */
final class TestGateway implements AutoCloseable {
  private volatile Router router = RouteTable.EMPTY;
  private volatile Certificates certificates;
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final GatewayServer server;

  TestGateway() throws IOException {
    this(Limits.DEFAULT);
  }

  TestGateway(Limits limits) throws IOException {
    this(limits, Pod.anyPort());
  }

  TestGateway(Limits limits, InetSocketAddress plain) throws IOException {
    certificates = new Certificates(Map.of(), context(pair("nobody.example")));
    server =
        GatewayServer.start(
            List.of(plain),
            List.of(Pod.anyPort()),
            new GatewayServer.Sources(() -> router, () -> certificates, address -> false),
            limits,
            registry);
  }

  static SelfMade.Pair pair(String host) {
    return SelfMade.pair(CertificateSet.API_SERVER, List.of(host), Instant.now());
  }

  static SslContext context(SelfMade.Pair pair) {
    return Certificates.context(pair.certificates(), pair.key(), "test");
  }

  /** Starts serving a certificate for a host. */
  void certify(String host, SelfMade.Pair pair) {
    certificates =
        new Certificates(
            Map.of(HostPattern.of(host, HostPattern.Kind.ONE_LABEL), context(pair)),
            context(pair("nobody.example")));
  }

  /** Routes all requests to these pods. */
  void serve(InetSocketAddress... pods) {
    serve(Pod.service(pods));
  }

  void serve(Backend... backends) {
    router =
        RouteTable.of(
            Arrays.stream(backends)
                .map(backend ->
                    new Route(
                        "test",
                        HostPattern.EVERY,
                        Condition.of(PathRule.prefix("/")),
                        Action.Forward.to(backend)))
                .toList());
  }

  /** Applies one action and policy to every request. */
  void serve(Action action, Policy policy) {
    route(
        RouteTable.of(
            List.of(
                new Route(
                    "test",
                    HostPattern.EVERY,
                    Condition.of(PathRule.prefix("/")),
                    action,
                    policy))));
  }

  void route(Router next) {
    router = next;
  }

  /** Returns the metrics in the Prometheus text format. */
  String metrics() throws IOException {
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(page, registry.scrape());
    return page.toString(StandardCharsets.UTF_8);
  }

  int plainPort() {
    return server.addresses().getFirst().getPort();
  }

  int securePort() {
    return server.addresses().getLast().getPort();
  }

  URI uri(String path) {
    return URI.create("http://127.0.0.1:" + plainPort() + path);
  }

  /** Sends text over a connection and reads until the gateway closes it. */
  String say(String text) throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  Socket connect() throws IOException {
    Socket socket = new Socket("127.0.0.1", plainPort());
    socket.setSoTimeout(20_000);
    return socket;
  }

  /** Reads until the text has arrived. */
  static String until(InputStream in, String end) throws IOException {
    StringBuilder read = new StringBuilder();
    while (read.indexOf(end) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("ended after: " + read);
      }
      read.append((char) next);
    }
    return read.toString();
  }

  @Override
  public void close() {
    server.close();
  }
}
