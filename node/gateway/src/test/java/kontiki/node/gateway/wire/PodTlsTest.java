package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.node.gateway.route.BackendTls;
import kontiki.node.gateway.route.BackendTls.Trust;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests TLS to backends, over real connections. */
@Timeout(60)
class PodTlsTest {
  private static final String HOST = "web.example";

  private final SelfSignedCertificates.Pair pair = TestGateway.pair(HOST);
  private final ConcurrentHashMap<Integer, Boolean> connections = new ConcurrentHashMap<>();
  private TestGateway gateway;
  private TlsServer pod;

  @BeforeEach
  void start() throws IOException {
    gateway = new TestGateway();
    pod =
        TlsServer.builder()
            .listen(TestBackendServer.anyPort())
            .identity(TlsIdentity.ofPem(pair.certificates(), pair.key(), pair.certificates()))
            .clientAuth(TlsServer.ClientAuth.NONE)
            .http(exchange -> {
              connections.put(exchange.remoteAddress().getPort(), true);
              exchange.respond(
                  200, new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8));
            })
            .start();
  }

  @AfterEach
  void stop() {
    gateway.close();
    pod.close();
  }

  /** Sends a request with a body and returns the response. */
  private String request(BackendTls tls, boolean http2) throws IOException {
    gateway.serve(
        new RouteBackend(
            "default/web:443",
            http2,
            Optional.of(tls),
            List.of(pod.addresses().getFirst()),
            503,
            ""));
    return gateway.sendRaw(
        "PUT / HTTP/1.1\nHost: a\nContent-Length: 5\nConnection: close\n\nhello");
  }

  @Test
  void reusesConnectionsToPodWithValidCertificate() throws IOException {
    BackendTls tls = new BackendTls(HOST, new Trust.CustomCas(pair.certificates()));
    for (int i = 0; i < 20; i++) {
      assertThat(request(tls, false)).startsWith("HTTP/1.1 200 ").endsWith("hello");
    }
    assertThat(connections).as("at most one per event loop").hasSizeLessThan(20);
    assertThat(request(tls, true)).startsWith("HTTP/1.1 200 ").endsWith("hello");
  }

  @Test
  void sendsNothingToPodWithWrongCertificate() throws IOException {
    Trust own = new Trust.CustomCas(pair.certificates());
    Trust other = new Trust.CustomCas(TestGateway.pair(HOST).certificates());
    assertThat(request(new BackendTls("other.example", own), false)).startsWith("HTTP/1.1 502 ");
    assertThat(request(new BackendTls(HOST, other), false)).startsWith("HTTP/1.1 502 ");
    assertThat(request(new BackendTls(HOST, new Trust.SystemCas()), false))
        .startsWith("HTTP/1.1 502 ");
    assertThat(request(new BackendTls(HOST, other), true)).startsWith("HTTP/1.1 502 ");
    assertThat(connections).isEmpty();
  }

  @Test
  void acceptsAnyCertificateWithoutPolicy() throws IOException {
    assertThat(request(BackendTls.unverified("web.default.svc"), false)).endsWith("hello");
    assertThat(request(BackendTls.unverified("web.default.svc"), true)).endsWith("hello");
  }
}
