package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.IngressFixture;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RoutePolicy;
import kontiki.node.gateway.route.RouteTimeouts;
import kontiki.node.gateway.route.TestRoutes;
import kontiki.node.gateway.route.UrlTemplate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests authentication, affinity, limits and external names, over real sockets. */
@Timeout(60)
class IngressTrafficTest {
  private final IngressFixture cluster = new IngressFixture();
  private TestGateway gateway;

  @BeforeEach
  void start() throws IOException {
    gateway =
        new TestGateway(
            GatewayLimits.DEFAULT.withTimeouts(
                Duration.ofSeconds(20), GatewayLimits.DEFAULT.idleTimeout()));
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  private void serve(InetSocketAddress... pods) {
    gateway.serve(cluster, pods);
  }

  private String get(String path, String... headers) throws IOException {
    return gateway.sendRaw(
        "GET "
            + path
            + " HTTP/1.1\nHost: h\nConnection: close\n"
            + Stream.of(headers).map(header -> header + "\n").collect(Collectors.joining())
            + "\n");
  }

  private static String basic(String credentials) {
    return "Authorization: Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void basicAuthentication() throws IOException {
    cluster.secret("a/users", "auth", "ann:$apr1$saltsalt$m.RA6XHqcGgsWvAX2Ry15/");
    cluster.ingress(
        "a/web", "h/*", "auth-type=basic", "auth-secret=users", "auth-realm=The \"shop\"");
    try (TestBackendServer pod =
        TestBackendServer.of(exchange ->
            exchange.respond(
                200,
                "got " + new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8)))) {
      serve(pod.address());
      assertThat(get("/")).startsWith("HTTP/1.1 401 ").contains("Basic realm=\"The \\\"shop\\\"\"");
      String post = "POST / HTTP/1.1\nHost: h\nContent-Length: 3\n%s\n\n%s";
      assertThat(
              gateway.sendRaw(
                  post.formatted(basic("ann:wrong"), "one")
                      + post.formatted(
                          basic("ann:correct horse é") + "\nConnection: close", "two")))
          .startsWith("HTTP/1.1 401 ")
          .endsWith("got two");
      for (String wrong :
          List.of(
              basic("ann:wrong"),
              basic("bob:correct horse é"),
              basic("ann"),
              "Authorization: Basic a")) {
        assertThat(get("/", wrong)).startsWith("HTTP/1.1 401 ");
      }
    }
  }

  private static String authOrApp(String head) {
    String status =
        head.contains("Cookie: good")
            ? "202 OK\r\nX-User: ann"
            : head.contains("Cookie: bad")
                ? "403 No"
                : head.contains("Cookie: odd") ? "302 Found" : "401 No";
    return head.startsWith("GET /oauth2/auth ")
        ? "HTTP/1.1 " + status + "\r\nSet-Cookie: s=1\r\nContent-Length: 4\r\n\r\nauth"
        : "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\napp";
  }

  @Test
  void externalAuthentication() throws IOException {
    cluster.ingress("a/sso", "h/oauth2*", "force-ssl-redirect=true");
    cluster.ingress(
        "a/web",
        "h/*",
        "auth-url=https://$host/oauth2/auth",
        "auth-signin=https://$host/oauth2/start",
        "auth-response-headers=X-User, X-Groups");
    try (RawBackend backend = new RawBackend(IngressTrafficTest::authOrApp)) {
      serve(backend.address());
      assertThat(get("/a?b=c&d"))
          .startsWith("HTTP/1.1 302 ")
          .contains("location: https://h/oauth2/start?rd=http://h%2Fa%3Fb%3Dc%26d\r\n");
      assertThat(backend.heads.getLast())
          .contains("x-original-url: http://h/a?b=c&d", "x-original-method: GET");
      assertThat(get("/", "Cookie: bad")).startsWith("HTTP/1.1 403 ");
      assertThat(get("/", "Cookie: odd")).startsWith("HTTP/1.1 500 ");
      assertThat(backend.heads).allMatch(head -> head.startsWith("GET /oauth2/auth "));
      assertThat(
              get("/", "Cookie: good", "X-User: forged", "X_Groups: forged", "Connection: X-User"))
          .contains("set-cookie: s=1")
          .endsWith("app");
      assertThat(backend.heads.getLast())
          .startsWith("GET / ")
          .contains("X-User: ann")
          .doesNotContain("forged");
    }
  }

  @Test
  void failingAuthServerDeniesAllRequests() throws IOException {
    try (RawBackend app = RawBackend.ok()) {
      for (String response :
          List.of(RawBackend.CLOSE, "nonsense\r\n", "HTTP/1.1 100 Continue\r\n\r\n<close>")) {
        try (RawBackend server = new RawBackend(head -> response)) {
          UrlTemplate target = new UrlTemplate("/check");
          RouteAccessRestrictions.ExternalAuth auth =
              new RouteAccessRestrictions.ExternalAuth(
                  new RouteAccessRestrictions.Server.Fixed(
                      TestBackendServer.service(server.address()), "sso", target),
                  "POST",
                  List.of(),
                  Optional.empty(),
                  List.of(),
                  RouteAccessRestrictions.ExternalAuth.Dialect.DEFAULT);
          gateway.serve(
              TestRoutes.forwardTo(TestBackendServer.service(app.address())),
              new RoutePolicy(
                  Optional.empty(),
                  new RouteAccessRestrictions(
                      List.of(), List.of(), Optional.empty(), Optional.of(auth)),
                  false,
                  0,
                  Optional.empty(),
                  List.of()));
          assertThat(get("/")).startsWith("HTTP/1.1 500 ");
          assertThat(server.heads.getFirst()).startsWith("POST /check ").contains("host: sso");
        }
      }
      assertThat(app.heads).isEmpty();
    }
  }

  @Test
  void cookiePinsClientToPodWhileItExists() throws IOException {
    cluster.ingress("a/web", "h/shop*", "affinity=cookie");
    try (RawBackend one = RawBackend.ok();
        RawBackend two = RawBackend.ok()) {
      serve(one.address());
      String first = get("/shop");
      assertThat(first).containsPattern("set-cookie: INGRESSCOOKIE=\\w+; Path=/shop; HttpOnly\r\n");
      String cookie =
          "Cookie: a=b; "
              + first.substring(first.indexOf("INGRESSCOOKIE"), first.indexOf("; Path"));
      serve(two.address(), one.address());
      for (int i = 0; i < 8; i++) {
        assertThat(get("/shop", cookie)).doesNotContain("set-cookie");
      }
      assertThat(two.heads).isEmpty();
      serve(two.address());
      assertThat(get("/shop", cookie)).contains("set-cookie").endsWith("ok");
    }
  }

  @Test
  void oversizedBodyGets413() throws IOException {
    cluster.ingress("a/web", "h/*", "proxy-body-size=4");
    String post = "POST / HTTP/1.1\nHost: h\nConnection: close\n";
    try (TestBackendServer pod =
        TestBackendServer.of(
            exchange -> exchange.respond(200, "got " + exchange.body().readAllBytes().length))) {
      serve(pod.address());
      assertThat(gateway.sendRaw(post + "Content-Length: 4\n\nabcd")).endsWith("got 4");
      assertThat(gateway.sendRaw(post + "Content-Length: 5\nExpect: 100-continue\n\n"))
          .startsWith("HTTP/1.1 413 ");
      assertThat(gateway.sendRaw(post + "Transfer-Encoding: chunked\n\n3\nabc\n2\nde\n0\n\n"))
          .startsWith("HTTP/1.1 413 ");
    }
  }

  private static RouteAction forward(
      InetSocketAddress pod, Optional<Duration> read, Optional<Duration> send) {
    return new RouteAction.Forward(
        List.of(new RouteAction.WeightedBackend(1, TestBackendServer.service(pod))),
        HttpModifiers.NONE,
        new RouteTimeouts(Optional.empty(), Optional.empty(), Optional.empty(), read, send));
  }

  @Test
  void readTimeoutAppliesBeforeAndDuringResponseAndOverridesIdleTimeout() throws IOException {
    try (TestGateway hasty =
            new TestGateway(
                GatewayLimits.DEFAULT.withTimeouts(
                    GatewayLimits.DEFAULT.responseTimeout(), Duration.ofMillis(400)));
        RawBackend backend =
            new RawBackend(head ->
                head.contains("/half") ? "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf" : "")) {
      RouteAction action =
          forward(backend.address(), Optional.of(Duration.ofSeconds(1)), Optional.empty());
      gateway.serve(action, RoutePolicy.NONE);
      assertThat(get("/half")).endsWith("half");
      hasty.serve(action, RoutePolicy.NONE);
      assertThat(hasty.sendRaw("GET / HTTP/1.1\nHost: h\nConnection: close\n\n"))
          .startsWith("HTTP/1.1 504 ");
    }
  }

  @Test
  void sendTimeoutFailsRequestThatBackendDoesNotRead() throws Exception {
    CountDownLatch done = new CountDownLatch(1);
    try (TestBackendServer pod = TestBackendServer.of(exchange -> done.await());
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
        Socket socket = gateway.connect()) {
      gateway.serve(
          forward(pod.address(), Optional.empty(), Optional.of(Duration.ofMillis(50))),
          RoutePolicy.NONE);
      int size = 32 << 20;
      var _ =
          executor.submit(() -> {
            socket
                .getOutputStream()
                .write(
                    ("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: " + size + "\r\n\r\n")
                        .getBytes(StandardCharsets.UTF_8));
            socket.getOutputStream().write(new byte[size]);
            return null;
          });
      assertThat(TestGateway.readUntil(socket.getInputStream(), "\r\n"))
          .startsWith("HTTP/1.1 504 ");
      done.countDown();
    }
  }

  private static RouteBackend named(String namespace, int port, boolean isAllowed) {
    return new RouteBackend(
        "a/alias:80",
        false,
        Optional.empty(),
        List.of(InetSocketAddress.createUnresolved("127.0.0.1", port)),
        503,
        "",
        Optional.of(new RouteBackend.Lookup(namespace, address -> isAllowed)));
  }

  @Test
  void externalNameReachesOnlyAllowedAddressesAndCannotLoop() throws IOException {
    try (RawBackend backend = RawBackend.ok()) {
      gateway.serve(named("a", backend.address().getPort(), false));
      assertThat(get("/")).startsWith("HTTP/1.1 502 ");
      assertThat(backend.heads).isEmpty();
      gateway.serve(named("b", backend.address().getPort(), true));
      assertThat(get("/")).endsWith("ok");
    }
    gateway.serve(named("c", gateway.plainPort(), true));
    assertThat(get("/")).startsWith("HTTP/1.1 508 ");
  }

  @Test
  void slowWorkOfOneNamespaceDoesNotDelayAnother() throws Exception {
    CompletableFuture<String> gate = new CompletableFuture<>();
    try (GatewayPerNamespaceExecutor workers = new GatewayPerNamespaceExecutor("test")) {
      List<CompletableFuture<String>> waiting =
          Stream.generate(() -> workers.submit("a", gate::join))
              .limit(GatewayPerNamespaceExecutor.MAX_QUEUED + 2)
              .toList();
      assertThat(waiting.getLast()).isCompletedExceptionally();
      assertThat(workers.submit("b", () -> "done").get()).isEqualTo("done");
      gate.complete("late");
      assertThat(waiting.get(GatewayPerNamespaceExecutor.MAX_QUEUED).get()).isEqualTo("late");
    }
  }

  @Test
  void serviceThatPointsAtGatewayCannotLoop() throws IOException {
    try (RawBackend backend = RawBackend.ok()) {
      gateway.serve(backend.address());
      get("/", "X-Kontiki-Hops: 2", "Connection: x-kontiki-hops");
      assertThat(backend.heads).singleElement().asString().contains("x-kontiki-hops: 3");
    }
    gateway.serve(new InetSocketAddress("127.0.0.1", gateway.plainPort()));
    assertThat(get("/")).startsWith("HTTP/1.1 508 ");
  }
}
