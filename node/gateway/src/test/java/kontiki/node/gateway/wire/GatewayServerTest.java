package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.ResponseBody;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests HTTP/1.1 through the gateway, over real sockets to real servers. */
@Timeout(60)
class GatewayServerTest {
  private TestGateway gateway;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @BeforeEach
  void start() throws IOException {
    gateway = new TestGateway();
  }

  @AfterEach
  void stop() {
    client.close();
    gateway.close();
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return client.send(HttpRequest.newBuilder(gateway.uri(path)).build(), BodyHandlers.ofString());
  }

  @Test
  void oneListenerServesBothIpFamilies() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/net/if_inet6")), "needs IPv6");
    try (TestBackendServer pod =
            TestBackendServer.of(exchange ->
                exchange.respond(
                    200,
                    Headers.of(),
                    exchange
                        .header("x-forwarded-for")
                        .orElse("-")
                        .getBytes(StandardCharsets.UTF_8)));
        TestGateway both = new TestGateway(GatewayLimits.DEFAULT, new InetSocketAddress("::", 0))) {
      both.serve(pod.address());
      for (String address : List.of("127.0.0.1", "::1")) {
        URI uri = URI.create("http://" + IpAddresses.withPort(address, both.plainPort()));
        assertThat(client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body())
            .isEqualTo(address);
      }
    }
  }

  @Test
  void proxiesRequestsAndResponses() throws Exception {
    try (TestBackendServer pod =
        TestBackendServer.of(exchange ->
            exchange.respond(
                201,
                Headers.of("x-answer", "yes", "keep-alive", "timeout=5"),
                String.join(
                        " ",
                        exchange.method(),
                        exchange.rawPath() + "?" + exchange.rawQuery(),
                        exchange.authority(),
                        exchange.header("x-forwarded-for").orElse("-"),
                        exchange.header("x-forwarded-proto").orElse("-"),
                        exchange.header("x-forwarded-host").orElse("-"),
                        exchange.header("x-private").orElse("-"),
                        new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8))
                    .getBytes(StandardCharsets.UTF_8)))) {
      gateway.serve(pod.address());
      String response =
          gateway.sendRaw(
              """
              POST /a%20b?c=d HTTP/1.1
              Host: a.example
              X-Forwarded-For: 6.6.6.6
              X-Private: secret
              Connection: close, X-Private
              Content-Length: 5

              hello\
              """);
      assertThat(response.toLowerCase(Locale.ROOT))
          .startsWith("http/1.1 201 ")
          .contains("x-answer: yes\r\n", "connection: close\r\n")
          .doesNotContain("keep-alive")
          .endsWith("post /a%20b?c=d a.example 127.0.0.1 http a.example - hello");
    }
  }

  @Test
  void respondsToPipelinedRequestsInOrder() throws Exception {
    AtomicInteger connections = new AtomicInteger();
    try (TestBackendServer pod =
        TestBackendServer.of(exchange -> {
          connections.set(exchange.remoteAddress().getPort());
          exchange.respond(200, exchange.path() + "\n");
        })) {
      gateway.serve(pod.address());
      String two =
          gateway.sendRaw(
              """
              POST /1 HTTP/1.1
              Host: a
              Transfer-Encoding: chunked

              3
              abc
              0

              GET /2 HTTP/1.1
              Host: a

              GET /3 HTTP/1.1
              Host: a
              Connection: close

              """);
      assertThat(two).containsSubsequence("/1\n", "/2\n", "/3\n");
      int kept = connections.get();
      assertThat(get("/4").body()).isEqualTo("/4\n");
      assertThat(connections).as("the connection to the pod is reused").hasValue(kept);
    }
  }

  @Test
  void errorResponsesExplainTheCause() throws Exception {
    assertThat(get("/").statusCode()).isEqualTo(404);
    assertThat(get("/").body()).isEqualTo("no route for host '127.0.0.1'\n");
    gateway.serve(
        RouteBackend.unavailable("default/web:80", "the service of this route has no ready pod"));
    assertThat(get("/").statusCode()).isEqualTo(503);
    assertThat(get("/").body()).isEqualTo("the service of this route has no ready pod\n");
    gateway.serve(unusedAddress());
    assertThat(get("/").statusCode()).isEqualTo(502);
    assertThat(get("/").body()).isEqualTo("cannot connect to any pod of the service\n");
    assertThat(gateway.sendRaw("GET / nonsense\n\n")).startsWith("HTTP/1.1 400 ");
    assertThat(gateway.sendRaw("GET / HTTP/1.1\nHost: a\nHost: b\n\n")).startsWith("HTTP/1.1 400 ");
    assertThat(gateway.sendRaw("GET / HTTP/1.1\nHost: a\nX: " + "x".repeat(40_000) + "\n\n"))
        .startsWith("HTTP/1.1 431 ");
  }

  @Test
  void countsRequestsByServiceAndStatus() throws Exception {
    // The request is counted before the connection closes.
    String request = "GET / HTTP/1.1\nHost: a\nConnection: close\n\n";
    try (TestBackendServer pod = TestBackendServer.of(exchange -> exchange.respond(201, "here"))) {
      assertThat(gateway.sendRaw(request)).contains(" 404 ");
      gateway.serve(pod.address());
      assertThat(gateway.sendRaw(request)).contains(" 201 ");
      assertThat(gateway.sendRaw(request)).contains(" 201 ");
    }
    assertThat(gateway.metrics())
        .contains(
            "kontiki_gateway_requests_total{code=\"404\",service=\"\"} 1.0",
            "kontiki_gateway_requests_total{code=\"201\",service=\"default/web:80\"} 2.0",
            "kontiki_gateway_request_duration_seconds_count{service=\"default/web:80\"} 2",
            "kontiki_gateway_connections{tls=\"no\"}");
  }

  /** Returns a local address on which nothing listens. */
  private static InetSocketAddress unusedAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), socket.getLocalPort());
    }
  }

  @Test
  void skipsPodThatRefusesConnections() throws Exception {
    try (TestBackendServer pod = TestBackendServer.of(exchange -> exchange.respond(200, "here"))) {
      gateway.serve(unusedAddress(), pod.address(), unusedAddress());
      for (int i = 0; i < 10; i++) {
        assertThat(get("/").body()).isEqualTo("here");
      }
    }
  }

  /** An idempotent request succeeds even if a pod closes its connection instead of responding. */
  @Test
  void retriesRequestWhenPodDisconnects() throws Exception {
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
        TestBackendServer pod = TestBackendServer.of(exchange -> exchange.respond(200, "here"));
        ServerSocket rude = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      AtomicInteger asked = new AtomicInteger();
      Future<?> ending =
          executor.submit(() -> {
            while (true) {
              try (Socket socket = rude.accept()) {
                TestGateway.readUntil(socket.getInputStream(), "\r\n\r\n");
                asked.incrementAndGet();
              }
            }
          });
      gateway.serve(
          new InetSocketAddress(rude.getInetAddress(), rude.getLocalPort()), pod.address());
      int broken = 0;
      for (int i = 0; i < 6; i++) {
        assertThat(get("/").body()).isEqualTo("here");
        HttpRequest post =
            HttpRequest.newBuilder(gateway.uri("/"))
                .POST(HttpRequest.BodyPublishers.ofString("once"))
                .build();
        broken += client.send(post, BodyHandlers.ofString()).statusCode() == 502 ? 1 : 0;
      }
      assertThat(asked).as("requests that the first pod aborted").hasPositiveValue();
      assertThat(broken).as("non-idempotent requests are not retried").isPositive();
      assertThat(ending.isDone()).isFalse();
    }
  }

  @Test
  void dropsNoRequestWhileRoutesChange() throws Exception {
    CountDownLatch arrived = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    try (TestBackendServer old =
            TestBackendServer.of(exchange -> {
              arrived.countDown();
              go.await();
              exchange.respond(200, "old");
            });
        TestBackendServer next = TestBackendServer.of(exchange -> exchange.respond(200, "new"));
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      gateway.serve(old.address());
      Future<HttpResponse<String>> slow = executor.submit(() -> get("/"));
      arrived.await();
      gateway.serve(next.address());
      assertThat(get("/").body()).isEqualTo("new");
      go.countDown();
      assertThat(slow.get().body()).isEqualTo("old");
    }
  }

  @Test
  void streamsChunksAsTheyArrive() throws Exception {
    CountDownLatch read = new CountDownLatch(1);
    try (TestBackendServer pod =
        TestBackendServer.of(exchange -> {
          ResponseBody body = exchange.stream(200, Headers.empty());
          body.write("first\n".getBytes(StandardCharsets.UTF_8));
          body.flush();
          read.await();
          body.write("second\n".getBytes(StandardCharsets.UTF_8));
        })) {
      gateway.serve(pod.address());
      HttpRequest request = HttpRequest.newBuilder(gateway.uri("/")).build();
      try (InputStream body = client.send(request, BodyHandlers.ofInputStream()).body()) {
        assertThat(body.readNBytes(6)).asString(StandardCharsets.UTF_8).isEqualTo("first\n");
        read.countDown();
        assertThat(body.readAllBytes()).asString(StandardCharsets.UTF_8).isEqualTo("second\n");
      }
    }
  }

  /**
   * Sends much data both ways. If it is not read, the client stalls before the gateway buffers much
   * of it.
   */
  @Test
  void appliesBackpressure() throws Exception {
    int size = 64 << 20;
    CountDownLatch go = new CountDownLatch(1);
    List<Integer> sizes = new ArrayList<>();
    try (TestBackendServer pod =
        TestBackendServer.of(exchange -> {
          go.await();
          ResponseBody response = exchange.stream(200, Headers.empty());
          sizes.add(Math.toIntExact(exchange.body().transferTo(response)));
        })) {
      gateway.serve(pod.address());
      try (Socket socket = gateway.connect();
          ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
        OutputStream out = socket.getOutputStream();
        out.write(
            ("POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: "
                    + size
                    + "\r\n\r\n")
                .getBytes(StandardCharsets.UTF_8));
        AtomicInteger sent = new AtomicInteger();
        Future<?> sending =
            executor.submit(() -> {
              byte[] chunk = new byte[1 << 16];
              while (sent.get() < size) {
                out.write(chunk);
                sent.addAndGet(chunk.length);
              }
              return null;
            });
        awaitStall(sent);
        assertThat(sent.get())
            .as("bytes accepted while the receiver is not reading")
            .isLessThan(size / 2);
        go.countDown();
        String head = TestGateway.readUntil(socket.getInputStream(), "\r\n\r\n");
        assertThat(head).startsWith("HTTP/1.1 200 ");
        // The body is chunked, so the chunk sizes are counted too.
        assertThat(socket.getInputStream().transferTo(OutputStream.nullOutputStream()))
            .isGreaterThan(size);
        sending.get();
      }
    }
    assertThat(sizes).containsExactly(size);
  }

  /** Waits until a counter has stopped growing. */
  private static void awaitStall(AtomicInteger number) throws InterruptedException {
    AtomicInteger before = new AtomicInteger(-1);
    Awaitility.await("a stall")
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .forever()
        .until(number::get, now -> before.getAndSet(now) == now);
  }

  @Test
  void forwardsBackend413DuringUpload() throws Exception {
    try (TestBackendServer pod =
        TestBackendServer.of(exchange -> exchange.respond(413, "too much"))) {
      gateway.serve(pod.address());
      assertThat(
              gateway.sendRaw(
                  "POST / HTTP/1.1\nHost: a\nExpect: 100-continue\nContent-Length: 1000000\n\nabc"))
          .contains("HTTP/1.1 413 ", "too much");
    }
  }

  @Test
  void timesOutUnresponsivePod() throws Exception {
    CountDownLatch left = new CountDownLatch(1);
    try (TestGateway hasty =
            new TestGateway(
                GatewayLimits.DEFAULT.withTimeouts(
                    Duration.ofMillis(50), GatewayLimits.DEFAULT.idleTimeout()));
        TestBackendServer pod =
            TestBackendServer.of(exchange -> {
              exchange.onClose(left::countDown);
              left.await();
            })) {
      hasty.serve(pod.address());
      assertThat(hasty.sendRaw("GET / HTTP/1.1\nHost: a\nConnection: close\n\n"))
          .startsWith("HTTP/1.1 504 ")
          .endsWith("the service did not respond in time\n");
      left.await();
    }
  }

  @Test
  void propagatesClientDisconnectToPod() throws Exception {
    CountDownLatch arrived = new CountDownLatch(1);
    CountDownLatch left = new CountDownLatch(1);
    try (TestBackendServer pod =
        TestBackendServer.of(exchange -> {
          exchange.onClose(left::countDown);
          arrived.countDown();
          left.await();
        })) {
      gateway.serve(pod.address());
      try (Socket socket = gateway.connect()) {
        socket
            .getOutputStream()
            .write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        arrived.await();
      }
      left.await();
    }
  }

  @Test
  void supportsHttp10Clients() throws Exception {
    try (TestBackendServer pod =
        TestBackendServer.of(exchange -> {
          ResponseBody body = exchange.stream(200, Headers.empty());
          body.write("whole".getBytes(StandardCharsets.UTF_8));
        })) {
      gateway.serve(pod.address());
      assertThat(gateway.sendRaw("GET / HTTP/1.0\n\n"))
          .doesNotContain("chunked")
          .endsWith("\r\n\r\nwhole");
      assertThat(gateway.sendRaw("HEAD / HTTP/1.1\nHost: a\nConnection: close\n\n"))
          .endsWith("\r\n\r\n");
    }
  }
}
