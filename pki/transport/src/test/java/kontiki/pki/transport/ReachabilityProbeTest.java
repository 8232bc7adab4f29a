package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import kontiki.pki.transport.ReachabilityProbe.FailureReason;
import kontiki.pki.transport.ReachabilityProbe.UnreachableException;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Probes loopback servers that respond, and servers that do not. */
@Timeout(60)
class ReachabilityProbeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @TempDir Path tempDir;

  private static void assertFailure(
      TlsIdentity identity, InetSocketAddress server, Duration timeout, FailureReason expected) {
    assertThatThrownBy(() -> ReachabilityProbe.get(identity, server, "/livez", timeout))
        .asInstanceOf(InstanceOfAssertFactories.type(UnreachableException.class))
        .extracting(UnreachableException::reason)
        .isEqualTo(expected);
  }

  @Test
  void returnsResponseAndRoundTripTime() throws IOException {
    TestPki pki = TestPki.create(tempDir);
    try (TlsServer server = server(pki)) {
      ReachabilityProbe.Response response =
          ReachabilityProbe.get(pki.admin(), server.addresses().getFirst(), "/a/path", TIMEOUT);
      assertThat(response.status()).isEqualTo(200);
      assertThat(response.body()).isEqualTo("you asked for /a/path");
      assertThat(response.roundTrip()).isPositive().isLessThan(TIMEOUT);
    }
  }

  @Test
  void rejectsCertificateOfAnotherSet() throws IOException {
    TestPki pki = TestPki.create(tempDir);
    try (TlsServer server = server(pki)) {
      assertFailure(
          pki.untrusted(), server.addresses().getFirst(), TIMEOUT, FailureReason.CERTIFICATE);
    }
  }

  @Test
  void reportsRefusedConnection() throws IOException {
    TestPki pki = TestPki.create(tempDir);
    InetSocketAddress left;
    try (TlsServer server = server(pki)) {
      left = server.addresses().getFirst();
    }
    assertFailure(pki.admin(), left, TIMEOUT, FailureReason.REFUSED);
  }

  @Test
  void reportsTimeoutForUnresponsiveServer() throws IOException {
    TestPki pki = TestPki.create(tempDir);
    try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address = (InetSocketAddress) mute.getLocalSocketAddress();
      assertFailure(pki.admin(), address, Duration.ofMillis(200), FailureReason.TIMEOUT);
    }
  }

  private static TlsServer server(TestPki pki) throws IOException {
    return TlsServer.builder()
        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .identity(pki.server())
        .http(exchange -> exchange.respond(200, "you asked for " + exchange.path()))
        .start();
  }
}
