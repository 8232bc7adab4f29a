package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The gateway is lenient with responses, as nginx is, and strict with requests. */
@Timeout(60)
class BackendToleranceTest {
  private static final String GET = "GET / HTTP/1.1\nHost: a\nConnection: close\n\n";
  private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello";
  private static TestGateway gateway;

  @BeforeAll
  static void start() throws IOException {
    gateway = new TestGateway();
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  private static String through(String response, String request) throws IOException {
    try (RawBackend backend = new RawBackend(head -> response)) {
      gateway.serve(backend.address());
      return gateway.sendRaw(request);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.0 200 OK\r\n\r\nhello<close>",
        "HTTP/1.1 200 OK\r\n\r\nhello<close>",
        "HTTP/1.1 200\r\nContent-Length: 5\r\n\r\nhello",
        "HTTP/1.1 200 Très bien\r\nContent-Length: 5\r\n\r\nhello",
        "HTTP/1.1 200 OK\nContent-Length: 5\n\nhello",
        "HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n5\nhello\n0\n\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: Chunked\r\n\r\n5 \r\nhello\r\n0\r\n\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5;a=b\r\nhello\r\n0\r\nX: y\r\n\r\n",
        "HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n<close>",
        "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nContent-Length: 5\r\n\r\nhello",
        "HTTP/1.1 200 OK\r\nContent-Length:5  \r\nX-Empty:\r\nX-Folded: a\r\n b\r\n\r\nhello",
        "HTTP/1.1 200 OK\r\nX-Control: a\u0001b\u007f\r\nContent-Length: 5\r\n\r\nhello",
        "HTTP/1.1 200 OK\r\nX(odd): a\r\nX-é: b\r\nContent-Length: 5\r\n\r\nhello",
        "HTTP/1.1 200 OK\r\nX-No-Colon\r\nContent-Length: 5\r\n\r\nhello",
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + OK,
        OK + "\r\nmore"
      })
  void forwardsTolerableResponses(String response) throws IOException {
    assertThat(through(response, GET))
        .startsWith("HTTP/1.1 200 ")
        .contains("hello")
        .doesNotContain("more");
  }

  @Test
  void keepsLargeRepeatedAndNonAsciiHeaders() throws IOException {
    String headers =
        "Set-Cookie: a=" + "x".repeat(100_000) + "\r\nSet-Cookie: b=2\r\nX-Name: café\r\n";
    assertThat(through("HTTP/1.1 200 OK\r\n" + headers + "Content-Length: 0\r\n\r\n", GET))
        .contains(headers);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 204 No Content\r\nContent-Length: 4\r\n\r\nbody",
        "HTTP/1.1 304 Not Modified\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nbody\r\n0\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\nbody",
        "HTTP/1.1 200 OK\r\n"
            + "Content-Length: 0\r\n\r\n"
            + "HTTP/1.1 200 OK\r\n"
            + "Content-Length: 4\r\n\r\n"
            + "body"
      })
  void surplusBytesDoNotReachTheNextRequest(String first) throws IOException {
    try (RawBackend backend = new RawBackend(head -> head.startsWith("GET /first") ? first : OK)) {
      gateway.serve(backend.address());
      assertThat(gateway.sendRaw("GET /first HTTP/1.1\nHost: a\n\n" + GET))
          .startsWith(first.substring(0, 12))
          .endsWith("hello")
          .doesNotContain("body");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 4\r\nContent-Length: 5\r\n\r\nhello",
        "SSH-2.0-OpenSSH\r\n"
      })
  void rejectsMalformedResponses(String response) throws IOException {
    assertThat(through(response, GET)).startsWith("HTTP/1.1 502 ");
  }

  @Test
  void forwardsEarlyResponse() throws Exception {
    try (RawBackend backend =
        new RawBackend(head -> "HTTP/1.1 401 No\r\nContent-Length: 0\r\n\r\n<close>")) {
      gateway.serve(backend.address());
      for (int i = 0; i < 20; i++) {
        assertThat(
                gateway.sendRaw(
                    "POST / HTTP/1.1\nHost: a\nContent-Length: 9000000\n\n" + "x".repeat(100_000)))
            .startsWith("HTTP/1.1 401 ");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n",
        "Content-Length: 5\r\nContent-Length: 0\r\n",
        "Content-Length: +5\r\n",
        "Transfer-Encoding: chunked, identity\r\n",
        "Transfer-Encoding: xchunked\r\n",
        "Transfer-Encoding: gzip, chunked\r\n",
        "Transfer-Encoding : chunked\r\n",
        "X: y\nTransfer-Encoding: chunked\r\n"
      })
  void rejectsRequestsWithAmbiguousLength(String headers) throws IOException {
    try (RawBackend backend = RawBackend.ok();
        Socket socket = gateway.connect()) {
      gateway.serve(backend.address());
      socket
          .getOutputStream()
          .write(
              ("POST / HTTP/1.1\r\nHost: a\r\n" + headers + "\r\n0\r\n\r\n")
                  .getBytes(StandardCharsets.UTF_8));
      assertThat(TestGateway.readUntil(socket.getInputStream(), "\r\n"))
          .startsWith("HTTP/1.1 400 ");
      assertThat(backend.heads).isEmpty();
    }
  }

  @Test
  void rawUtf8InTheTargetIsEncodedOnce() throws IOException {
    try (RawBackend backend = RawBackend.ok()) {
      gateway.serve(backend.address());
      gateway.sendRaw(GET.replace("GET /", "GET /é%20?q=café"));
      assertThat(backend.heads.getFirst()).startsWith("GET /%C3%A9%20?q=caf%C3%A9 HTTP/1.1");
    }
  }
}
