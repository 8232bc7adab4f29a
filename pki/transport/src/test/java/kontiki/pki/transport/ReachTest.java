package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import kontiki.pki.transport.Reach.Obstacle;
import kontiki.pki.transport.Reach.UnreachedException;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Probes loopback servers that respond, and servers that do not. */
@Timeout(60)
class ReachTest {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  @TempDir Path folder;

  private static void assertObstacle(
      TlsIdentity identity, InetSocketAddress server, Duration patience, Obstacle expected) {
    assertThatThrownBy(() -> Reach.ask(identity, server, "/livez", patience))
        .asInstanceOf(InstanceOfAssertFactories.type(UnreachedException.class))
        .extracting(UnreachedException::obstacle)
        .isEqualTo(expected);
  }

  @Test
  void whoIsReachedAnswersWithTheTimeOfTheWay() throws IOException {
    TestPki pki = TestPki.create(folder);
    try (TlsServer server = server(pki)) {
      Reach.Answer answer =
          Reach.ask(pki.admin(), server.addresses().getFirst(), "/a/path", PATIENCE);
      assertThat(answer.status()).isEqualTo(200);
      assertThat(answer.body()).isEqualTo("you asked for /a/path");
      assertThat(answer.roundTrip()).isPositive().isLessThan(PATIENCE);
    }
  }

  @Test
  void aCertificateOfAnotherSetIsNotAccepted() throws IOException {
    TestPki pki = TestPki.create(folder);
    try (TlsServer server = server(pki)) {
      assertObstacle(pki.stranger(), server.addresses().getFirst(), PATIENCE, Obstacle.CERTIFICATE);
    }
  }

  @Test
  void aPortWhereNobodyListensRefuses() throws IOException {
    TestPki pki = TestPki.create(folder);
    InetSocketAddress left;
    try (TlsServer server = server(pki)) {
      left = server.addresses().getFirst();
    }
    assertObstacle(pki.admin(), left, PATIENCE, Obstacle.REFUSED);
  }

  @Test
  void whoTakesTheConnectionAndSaysNothingIsSilent() throws IOException {
    TestPki pki = TestPki.create(folder);
    try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address = (InetSocketAddress) mute.getLocalSocketAddress();
      assertObstacle(pki.admin(), address, Duration.ofMillis(200), Obstacle.SILENT);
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
