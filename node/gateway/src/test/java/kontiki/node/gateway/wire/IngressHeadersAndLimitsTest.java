package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.IngressFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests header changes and rate limits, over real sockets. */
@Timeout(60)
class IngressHeadersAndLimitsTest {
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

  @Test
  void addsServerAndDateUnlessThePodSentThem() throws IOException {
    cluster.ingress("a/web", "h/app*");
    String own = "Server: own\r\nDate: Sun, 06 Nov 1994 08:49:37 GMT\r\n";
    try (RawBackend pod =
        new RawBackend(
            head -> "HTTP/1.1 204 OK\r\n" + (head.contains("/own") ? own : "") + "\r\n")) {
      serve(pod.address());
      assertThat(get("/app/own")).contains(own).doesNotContain("server:", "date:");
      for (String path : List.of("/app", "/no-route")) {
        String response = get(path);
        assertThat(response).contains("server: kontiki\r\n");
        String date = response.replaceFirst("(?s).*\r\ndate: (\\w{3}, \\d\\d [^\r]*GMT).*", "$1");
        assertThat(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from))
            .isBetween(Instant.now().minusSeconds(60), Instant.now());
      }
    }
  }

  @Test
  void snippetsChangeHeaders() throws IOException {
    cluster.ingress("a/sso", "h/auth*", "limit-rps=100");
    cluster.ingress(
        "a/web",
        "h/*",
        "auth-url=https://$host/auth",
        "auth-snippet=proxy_set_header X-Forwarded-Method $request_method;",
        "server-snippet=proxy_hide_header X-Powered-By;",
        """
        configuration-snippet=more_set_headers "X-Frame-Options: DENY" 'Link <$scheme://$host>; rel=a';
        more_clear_headers Server;
        add_header Cache-Control "public, max-age=60";
        add_header X-Always yes always;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header X-Script-Name /app;
        proxy_set_header Accept-Encoding "";
        """);
    try (RawBackend pod =
        new RawBackend(head ->
            "HTTP/1.1 %s X\r\nX-Powered-By: a\r\nX-Frame-Options: old\r\nContent-Length: 0\r\n\r\n"
                .formatted(head.startsWith("GET /missing") ? 404 : 200))) {
      serve(pod.address());
      assertThat(get("/", "Accept-Encoding: gzip", "X-Script-Name: forged"))
          .contains("X-Frame-Options: DENY", "Link: <http://h>; rel=a", "public, max-age=60")
          .doesNotContain("X-Powered-By", "old", "server:");
      assertThat(pod.heads.getFirst()).contains("GET /auth", "X-Forwarded-Method: GET");
      assertThat(pod.heads.getLast())
          .contains("X-Script-Name: /app")
          .doesNotContain("gzip", "forged", "X-Forwarded-Method");
      assertThat(get("/missing")).contains("X-Always: yes", "DENY").doesNotContain("max-age");
    }
  }

  @Test
  void nginxClassKeepsThePasswordFromThePod() throws IOException {
    cluster.ingressClass("nginx");
    cluster.secret("a/users", "auth", "a:{PLAIN}b");
    cluster.ingress("a/own", "h/own*", "auth-type=basic", "auth-secret=users");
    cluster
        .ingress("a/web", "h/*", "auth-type=basic", "auth-secret=users")
        .getSpec()
        .setIngressClassName("nginx");
    try (RawBackend pod = RawBackend.ok()) {
      serve(pod.address());
      get("/", "Authorization: Basic YTpi");
      get("/own", "Authorization: Basic YTpi");
      assertThat(pod.heads).map(head -> head.contains("YTpi")).containsExactly(false, true);
    }
  }

  @Test
  void rateLimitComesBeforeAuthenticationAndSurvivesNewRoutes() throws IOException {
    cluster.secret("a/users", "auth", "a:{PLAIN}b");
    cluster.ingress(
        "a/web",
        "h/*",
        "limit-rpm=1",
        "limit-burst-multiplier=1",
        "auth-type=basic",
        "auth-secret=users");
    cluster.ingress(
        "a/exempt",
        "h/exempt*",
        "limit-rpm=1",
        "limit-burst-multiplier=0",
        "limit-whitelist=127.0.0.0/8");
    try (RawBackend pod = RawBackend.ok()) {
      for (int status : new int[] {401, 401, 503}) {
        serve(pod.address());
        assertThat(get("/")).startsWith("HTTP/1.1 " + status);
        assertThat(get("/exempt")).startsWith("HTTP/1.1 200");
      }
    }
  }

  @Test
  void connectionLimitCountsRequestsInProgress() throws Exception {
    cluster.ingress("a/web", "h/*", "limit-connections=1");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RawBackend pod = RawBackend.ok()) {
      serve((InetSocketAddress) silent.getLocalSocketAddress());
      Socket client = gateway.connect();
      client
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: h\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      try (Socket waiting = silent.accept()) {
        serve(pod.address());
        assertThat(get("/")).startsWith("HTTP/1.1 503 ").contains("too many requests");
        client.close();
        // The gateway closes this connection after it has seen the client leave.
        waiting.getInputStream().readAllBytes();
      }
      assertThat(
              gateway.sendRaw(
                  "GET / HTTP/1.1\nHost: h\n\nGET / HTTP/1.1\nHost: h\nConnection: close\n\n"))
          .startsWith("HTTP/1.1 200 ")
          .doesNotContain("HTTP/1.1 503");
    }
  }
}
