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
import java.util.Optional;
import kontiki.node.gateway.objects.IngressFixture;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.PathMatcher;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RouteMatch;
import kontiki.node.gateway.route.RoutePolicy;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.route.TestRoutes;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;

/** A gateway on loopback whose routes and certificates a test can change at any time. */
final class TestGateway implements AutoCloseable {
  private volatile IngressRequestRouter router = RouteTable.EMPTY;
  private volatile SniCertificateSelector certificates;
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final GatewayServer server;

  TestGateway() throws IOException {
    this(GatewayLimits.DEFAULT);
  }

  TestGateway(GatewayLimits limits) throws IOException {
    this(limits, TestBackendServer.anyPort());
  }

  TestGateway(GatewayLimits limits, InetSocketAddress plain) throws IOException {
    certificates = new SniCertificateSelector(context(pair("nobody.example")));
    server =
        GatewayServer.start(
            List.of(plain), List.of(TestBackendServer.anyPort()), config(false), limits, registry);
  }

  static SelfSignedCertificates.Pair pair(String host) {
    return SelfSignedCertificates.generate(CertificateSet.API_SERVER, List.of(host), Instant.now());
  }

  static SslContext context(SelfSignedCertificates.Pair pair) {
    return SniCertificateSelector.context(pair.certificates(), pair.key(), "test");
  }

  /** Starts serving a certificate for a host. */
  void serveCertificate(String host, SelfSignedCertificates.Pair pair) {
    HostPattern pattern = HostPattern.of(host, HostPattern.Kind.ONE_LABEL);
    SslContext context = context(pair);
    certificates =
        new SniCertificateSelector(context(pair("nobody.example")))
            .overriddenBy(name -> Optional.of(context).filter(_ -> pattern.matches(name)));
  }

  /** Routes all requests to these pods. */
  void serve(InetSocketAddress... pods) {
    serve(TestBackendServer.service(pods));
  }

  void serve(RouteBackend... backends) {
    router =
        RouteTable.of(
            Arrays.stream(backends)
                .map(backend ->
                    new RouteEntry(
                        "test",
                        HostPattern.EVERY,
                        RouteMatch.of(PathMatcher.prefix("/")),
                        TestRoutes.forwardTo(backend)))
                .toList());
  }

  /** Applies one action and policy to every request. */
  void serve(RouteAction action, RoutePolicy policy) {
    route(
        RouteTable.of(
            List.of(
                new RouteEntry(
                    "test",
                    HostPattern.EVERY,
                    RouteMatch.of(PathMatcher.prefix("/")),
                    action,
                    policy))));
  }

  /** Serves the cluster's Ingresses, with these servers as their pods. */
  void serve(IngressFixture cluster, InetSocketAddress... pods) {
    route(
        RouteTable.of(
            cluster.plan().routes().stream()
                .map(route -> {
                  if (!(route.action() instanceof RouteAction.Forward to)) {
                    return route;
                  }
                  RouteAction local =
                      new RouteAction.Forward(
                          List.of(
                              new RouteAction.WeightedBackend(1, TestBackendServer.service(pods))),
                          to.changes(),
                          to.timeouts(),
                          to.rewrite(),
                          to.affinity());
                  return new RouteEntry(
                      route.origin(),
                      route.namespace(),
                      route.host(),
                      route.condition(),
                      local,
                      route.policy());
                })
                .toList()));
  }

  void route(IngressRequestRouter next) {
    router = next;
  }

  /** Returns the metrics in the Prometheus text format. */
  String metrics() throws IOException {
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(page, registry.scrape());
    return page.toString(StandardCharsets.UTF_8);
  }

  GatewayServer server() {
    return server;
  }

  InetSocketAddress listenForHealthChecks() throws IOException {
    return server.listenForHealthChecks(TestBackendServer.anyPort(), config(false));
  }

  InetSocketAddress listenWithProxyProtocol() throws IOException {
    return server.listen(TestBackendServer.anyPort(), false, config(true));
  }

  private GatewayServer.DynamicConfig config(boolean usesProxyProtocol) {
    return new GatewayServer.DynamicConfig(
        () -> router, () -> certificates, _ -> false, _ -> usesProxyProtocol);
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
  String sendRaw(String text) throws IOException {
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
  static String readUntil(InputStream in, String end) throws IOException {
    StringBuilder read = new StringBuilder();
    while (read.indexOf(end) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("connection closed after: " + read);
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
