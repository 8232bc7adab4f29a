package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class ForwardedHeadersTest {
  private static HttpHeaders forwarded(String from) {
    HttpHeaders headers =
        new DefaultHttpHeaders()
            .add("Host", "a")
            .add("X-Forwarded-For", "192.0.2.7, 198.51.100.1:4711, 10.0.0.2")
            .add("X-Forwarded-Proto", "https")
            .add("X-Real-IP", "192.0.2.7")
            .add("X_Real_IP", "192.0.2.7")
            .add("Forwarded", "for=192.0.2.7")
            .add("X-Forwarded-Port", "4444");
    ClientConnectionInfo client =
        new ClientConnectionInfo(
            InetAddress.ofLiteral(from), address -> address.getAddress()[0] == 10, false, false);
    ForwardedHeaders.set(headers, client, ForwardedHeaders.peer(headers, client, 80));
    return headers;
  }

  @Test
  void clientCannotSpoofForwardedHeaders() {
    HttpHeaders headers = forwarded("203.0.113.5");
    assertThat(headers.toString()).doesNotContain("192.0.2.7", "4444", "https");
    assertThat(headers.get("x-real-ip")).isEqualTo("203.0.113.5");
    assertThat(headers.get("x-forwarded-port")).isEqualTo("80");
  }

  @Test
  void clientIsLastUntrustedAddress() {
    HttpHeaders headers = forwarded("10.0.0.1");
    assertThat(headers.get("x-real-ip")).isEqualTo("198.51.100.1");
    assertThat(headers.get("x-forwarded-for")).endsWith("10.0.0.2, 10.0.0.1");
    assertThat(headers.get("x-forwarded-scheme")).isEqualTo("https");
    assertThat(headers.get("x-forwarded-port")).isEqualTo("4444");
  }
}
