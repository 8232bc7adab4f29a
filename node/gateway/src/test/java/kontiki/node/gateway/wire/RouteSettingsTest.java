package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import kontiki.node.gateway.route.Action;
import kontiki.node.gateway.route.Changes;
import kontiki.node.gateway.route.Cors;
import kontiki.node.gateway.route.Policy;
import kontiki.node.gateway.route.Timeouts;
import kontiki.pki.transport.Headers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the timeouts, CORS and header changes of a route, over real sockets. */
@Timeout(60)
class RouteSettingsTest {
  private static final String GET = "GET / HTTP/1.1\nHost: a\nConnection: close\n\n";
  private static final Optional<Duration> SHORT = Optional.of(Duration.ofMillis(50));

  private static Action forward(Pod pod, Timeouts timeouts) {
    return new Action.Forward(
        List.of(new Action.Share(1, Pod.service(pod.address()))), Changes.NONE, timeouts);
  }

  @Test
  void eachTimeoutGives504() throws Exception {
    try (TestGateway gateway = new TestGateway();
        Pod pod =
            Pod.of(exchange -> {
              CountDownLatch closed = new CountDownLatch(1);
              exchange.onClose(closed::countDown);
              closed.await();
            })) {
      for (Timeouts timeouts :
          List.of(Timeouts.of(SHORT, Optional.empty()), Timeouts.of(Optional.empty(), SHORT))) {
        gateway.serve(forward(pod, timeouts), Policy.NONE);
        assertThat(gateway.say(GET)).startsWith("HTTP/1.1 504 ");
      }
    }
  }

  @Test
  void zeroDisablesTheDefaultTimeout() throws Exception {
    try (TestGateway gateway = new TestGateway(Limits.DEFAULT.withAnswer(Duration.ofNanos(1)));
        Pod pod = Pod.of(exchange -> exchange.respond(200, "here"))) {
      gateway.serve(
          forward(pod, Timeouts.of(Optional.of(Duration.ZERO), Optional.empty())), Policy.NONE);
      assertThat(gateway.say(GET)).endsWith("here");
    }
  }

  @Test
  void aBackendHasHeaderChangesOfItsOwn() throws Exception {
    try (TestGateway gateway = new TestGateway();
        Pod pod = Pod.of(exchange -> exchange.respond(200, "here"))) {
      Action.Share share = new Action.Share(1, Pod.service(pod.address()), setting("backend"));
      gateway.serve(new Action.Forward(List.of(share), setting("route")), Policy.NONE);
      assertThat(gateway.say(GET)).contains("x-by: backend").doesNotContain("x-by: route");
      gateway.serve(new Action.Refuse(500, "blocked"), Policy.NONE);
      assertThat(gateway.say(GET)).startsWith("HTTP/1.1 500 ").endsWith("blocked\n");
    }
  }

  private static Changes setting(String value) {
    return Changes.ofResponse(List.of(new Changes.HeaderChange(Changes.Verb.SET, "x-by", value)));
  }

  @Test
  void onlyAllowedOriginsGetCorsHeaders() throws Exception {
    Cors cors =
        new Cors(
            Cors.Dialect.GATEWAY_API,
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
        Pod pod =
            Pod.of(exchange ->
                exchange.respond(
                    200, Headers.of("access-control-allow-origin", "*"), new byte[0]))) {
      gateway.serve(forward(pod, Timeouts.DEFAULT), Policy.of(Optional.of(cors)));
      assertThat(gateway.say(request.formatted("OPTIONS", "https://x.y.a.example")))
          .startsWith("HTTP/1.1 204 ")
          .contains(
              "allow-origin: https://x.y.a.example",
              "allow-methods: PUT",
              "allow-headers: x-one",
              "max-age: 5");
      assertThat(gateway.say(request.formatted("GET", "https://x.a.example")))
          .startsWith("HTTP/1.1 200 ")
          .contains("allow-origin: https://x.a.example", "allow-credentials: true");
      for (String origin :
          List.of("https://a.example", "http://x.a.example", "https://b/.a.example")) {
        assertThat(gateway.say(request.formatted("GET", origin))).doesNotContain("access-control");
      }
    }
  }
}
