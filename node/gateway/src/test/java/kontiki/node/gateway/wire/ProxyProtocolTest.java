package kontiki.node.gateway.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyProtocolTest {
  private static final String REQUEST =
      "GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 203.0.113.9\r\nConnection: close\r\n\r\n";
  private static final String VERSION_2_SIGNATURE = "0d0a0d0a000d0a515549540a";

  private final RawBackend pod = RawBackend.ok();
  private final TestGateway gateway = new TestGateway();
  private final InetSocketAddress port = gateway.listenWithProxyProtocol();

  ProxyProtocolTest() throws IOException {
    gateway.serve(pod.address());
  }

  @AfterEach
  void stop() throws IOException {
    gateway.close();
    pod.close();
  }

  private String send(String header) throws IOException {
    try (Socket socket = new Socket(port.getAddress(), port.getPort())) {
      socket.getOutputStream().write((header + REQUEST).getBytes(ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PROXY TCP4 192.0.2.7 192.0.2.1 50000 80, 192.0.2.7",
    "PROXY TCP6 2001:db8::7 2001:db8::1 50000 80, 2001:db8::7",
    "PROXY UNKNOWN, 127.0.0.1",
    "2111000cc0000207c0000201c3500050, 192.0.2.7",
    "20000000, 127.0.0.1"
  })
  void podSeesTheAddressFromTheHeader(String header, String client) throws IOException {
    String bytes =
        header.startsWith("PROXY")
            ? header + "\r\n"
            : new String(HexFormat.of().parseHex(VERSION_2_SIGNATURE + header), ISO_8859_1);
    assertThat(send(bytes)).endsWith("ok");
    assertThat(pod.heads.getFirst())
        .contains("x-real-ip: " + client + "\r\n", "x-forwarded-for: " + client + "\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "PROXY TCP4 a.example 192.0.2.1 1 80\r\n", "PROXY TCP4 192.0.2.7\r\n"})
  void connectionWithoutAValidHeaderIsClosed(String header) throws IOException {
    assertThat(send(header)).isEmpty();
    assertThat(pod.heads).isEmpty();
  }

  @Test
  void otherClientsCannotChooseTheirAddress() throws IOException {
    assertThat(gateway.sendRaw("PROXY TCP4 192.0.2.7 192.0.2.1 1 80\nGET / HTTP/1.1\nHost: a\n\n"))
        .startsWith("HTTP/1.1 400");
  }
}
