package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import kontiki.node.gateway.route.CorsPolicy;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RoutePolicy;
import kontiki.node.gateway.route.RouteTimeouts;
import kontiki.pki.transport.Headers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the timeouts, CORS and header changes of a route, over real sockets. */
@Timeout(60)
class RouteSettingsTest {
  private static final String GET = "GET / HTTP/1.1\nHost: a\nConnection: close\n\n";
  private static final Optional<Duration> SHORT = Optional.of(Duration.ofMillis(50));

  private static RouteAction forward(TestBackendServer pod, RouteTimeouts timeouts) {
    return new RouteAction.Forward(
        List.of(new RouteAction.WeightedBackend(1, TestBackendServer.service(pod.address()))),
        HttpModifiers.NONE,
        timeouts);
  }

  @Test
  void eachTimeoutGives504() throws Exception {
    try (TestGateway gateway = new TestGateway();
        TestBackendServer pod =
            TestBackendServer.of(exchange -> {
              CountDownLatch closed = new CountDownLatch(1);
              exchange.onClose(closed::countDown);
              closed.await();
            })) {
      for (RouteTimeouts timeouts :
          List.of(
              RouteTimeouts.of(SHORT, Optional.empty()),
              RouteTimeouts.of(Optional.empty(), SHORT))) {
        gateway.serve(forward(pod, timeouts), RoutePolicy.NONE);
        assertThat(gateway.sendRaw(GET)).startsWith("HTTP/1.1 504 ");
      }
    }
  }

  @Test
  void zeroDisablesTheDefaultTimeout() throws Exception {
    try (TestGateway gateway =
            new TestGateway(
                GatewayLimits.DEFAULT.withTimeouts(
                    Duration.ofNanos(1), GatewayLimits.DEFAULT.idleTimeout()));
        TestBackendServer pod = TestBackendServer.of(exchange -> exchange.respond(200, "here"))) {
      gateway.serve(
          forward(pod, RouteTimeouts.of(Optional.of(Duration.ZERO), Optional.empty())),
          RoutePolicy.NONE);
      assertThat(gateway.sendRaw(GET)).endsWith("here");
    }
  }

  @Test
  void appliesPerBackendHeaderChanges() throws Exception {
    try (TestGateway gateway = new TestGateway();
        TestBackendServer pod = TestBackendServer.of(exchange -> exchange.respond(200, "here"))) {
      RouteAction.WeightedBackend share =
          new RouteAction.WeightedBackend(
              1, TestBackendServer.service(pod.address()), setting("backend"));
      gateway.serve(
          new RouteAction.Forward(List.of(share), setting("route"), RouteTimeouts.DEFAULT),
          RoutePolicy.NONE);
      assertThat(gateway.sendRaw(GET)).contains("x-by: backend").doesNotContain("x-by: route");
      gateway.serve(new RouteAction.Reject(500, "blocked"), RoutePolicy.NONE);
      assertThat(gateway.sendRaw(GET)).startsWith("HTTP/1.1 500 ").endsWith("blocked\n");
    }
  }

  private static HttpModifiers setting(String value) {
    return HttpModifiers.ofResponse(
        List.of(new HttpModifiers.HeaderChange(HttpModifiers.Operation.SET, "x-by", value)));
  }

  @Test
  void onlyAllowedOriginsGetCorsHeaders() throws Exception {
    CorsPolicy cors =
        new CorsPolicy(
            CorsPolicy.Dialect.GATEWAY_API,
            List.of("https://*.a.example"),
            true,
            List.of("*"),
            List.of("x-one"),
            List.of(),
            5);
    String request =
        "%s / HTTP/1.1\n"
            + "Host: a\n"
            + "Origin: %s\n"
            + "Access-Control-Request-Method: PUT\n"
            + "Connection: close\n\n";
    try (TestGateway gateway = new TestGateway();
        TestBackendServer pod =
            TestBackendServer.of(exchange ->
                exchange.respond(
                    200, Headers.of("access-control-allow-origin", "*"), new byte[0]))) {
      gateway.serve(forward(pod, RouteTimeouts.DEFAULT), RoutePolicy.of(Optional.of(cors)));
      assertThat(gateway.sendRaw(request.formatted("OPTIONS", "https://x.y.a.example")))
          .startsWith("HTTP/1.1 204 ")
          .contains(
              "allow-origin: https://x.y.a.example",
              "allow-methods: PUT",
              "allow-headers: x-one",
              "max-age: 5");
      assertThat(gateway.sendRaw(request.formatted("GET", "https://x.a.example")))
          .startsWith("HTTP/1.1 200 ")
          .contains("allow-origin: https://x.a.example", "allow-credentials: true");
      for (String origin :
          List.of("https://a.example", "http://x.a.example", "https://b/.a.example")) {
        assertThat(gateway.sendRaw(request.formatted("GET", origin)))
            .doesNotContain("access-control");
      }
    }
  }
}
