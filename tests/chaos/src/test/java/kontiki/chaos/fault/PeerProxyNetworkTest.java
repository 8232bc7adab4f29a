package kontiki.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Puts an echo server behind the proxy. Clients are identified as members by their source port. */
class PeerProxyNetworkTest {
  private static final int NO_RESPONSE_MILLIS = 200;
  private static final int RESPONSE_TIMEOUT_MILLIS = 10_000;

  private final Map<Integer, String> memberOfPort = new ConcurrentHashMap<>();
  private final PeerProxyNetwork network =
      new PeerProxyNetwork(caller -> Optional.ofNullable(memberOfPort.get(caller.getPort())));
  private ServerSocket echo;
  private int port;

  @BeforeEach
  void start() throws IOException {
    echo = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::serve);
    port = network.add("m1", echo.getLocalPort());
    network.add("m2", echo.getLocalPort());
    network.add("m3", echo.getLocalPort());
  }

  private void serve() {
    while (!echo.isClosed()) {
      try {
        var socket = echo.accept();
        Thread.ofVirtual()
            .start(() -> {
              try (socket) {
                socket.getInputStream().transferTo(socket.getOutputStream());
              } catch (IOException gone) {
                return;
              }
            });
      } catch (IOException closed) {
        return;
      }
    }
  }

  @AfterEach
  void stop() throws IOException {
    network.close();
    echo.close();
  }

  /** Opens a connection to m1 that the network attributes to the given member. */
  private Socket connectAs(String member) throws IOException {
    var socket = new Socket();
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    memberOfPort.put(socket.getLocalPort(), member);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return socket;
  }

  private static void send(Socket socket, int value) throws IOException {
    socket.getOutputStream().write(value);
  }

  private static int receive(Socket socket, int millis) throws IOException {
    socket.setSoTimeout(millis);
    return socket.getInputStream().read();
  }

  @Test
  void holdsTrafficWhilePartitionedAndDeliversItWhenHealed() throws IOException {
    try (var m2 = connectAs("m2")) {
      send(m2, 1);
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      network.partition(Set.of("m1"));
      send(m2, 2);
      assertThatThrownBy(() -> receive(m2, NO_RESPONSE_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
      network.heal();
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(2);
    }
  }

  @Test
  void membersOnSameSideStayConnected() throws IOException {
    network.partition(Set.of("m1", "m2"));
    try (var m2 = connectAs("m2");
        var m3 = connectAs("m3")) {
      send(m2, 1);
      send(m3, 2);
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      assertThatThrownBy(() -> receive(m3, NO_RESPONSE_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void delaysConnectionCloseWhilePartitioned() throws IOException {
    try (var m2 = connectAs("m2")) {
      send(m2, 1);
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      network.partition(Set.of("m2"));
      m2.shutdownOutput();
      assertThatThrownBy(() -> receive(m2, NO_RESPONSE_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
      network.heal();
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(-1);
    }
  }

  @Test
  void holdsOnlyOneDirection() throws IOException {
    try (var m2 = connectAs("m2");
        var m3 = connectAs("m3")) {
      send(m2, 1);
      send(m3, 1);
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      assertThat(receive(m3, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      // The request from m3 reaches m1, but the response is held.
      network.hold(Set.of(new ChaosMemberTrafficDirection("m1", "m3")));
      send(m2, 2);
      send(m3, 2);
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(2);
      assertThatThrownBy(() -> receive(m3, NO_RESPONSE_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
      network.hold(Set.of(new ChaosMemberTrafficDirection("m3", "m1")));
      assertThat(receive(m3, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(2);
    }
  }

  @Test
  void slowLinkDelaysTrafficUntilHealed() throws IOException {
    try (var m2 = connectAs("m2")) {
      var links = Set.of(new ChaosMemberTrafficDirection("m2", "m1"));
      network.slow(links, Duration.ofMillis(NO_RESPONSE_MILLIS), 1 << 20);
      long began = System.nanoTime();
      send(m2, 1);
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .isGreaterThanOrEqualTo(Duration.ofMillis(NO_RESPONSE_MILLIS));
      network.slow(links, Duration.ZERO, 4);
      began = System.nanoTime();
      m2.getOutputStream().write(new byte[] {1, 2});
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .as("half a second for two bytes")
          .isGreaterThanOrEqualTo(Duration.ofMillis(NO_RESPONSE_MILLIS));
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(2);
      network.slow(links, Duration.ofDays(1), 1);
      send(m2, 3);
      assertThatThrownBy(() -> receive(m2, NO_RESPONSE_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
      network.heal();
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(3);
    }
  }

  @Test
  void deliversDelayedResponsesWhileRequestsAreHeld() throws IOException {
    try (var m2 = connectAs("m2")) {
      var requestLink = Set.of(new ChaosMemberTrafficDirection("m2", "m1"));
      var responseLink = Set.of(new ChaosMemberTrafficDirection("m1", "m2"));
      network.slow(responseLink, Duration.ofDays(1), 1 << 20);
      send(m2, 1);
      assertThatThrownBy(() -> receive(m2, NO_RESPONSE_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
      network.holdAndSlow(requestLink, responseLink, Duration.ofMillis(1), 1 << 20);
      assertThat(receive(m2, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      send(m2, 2);
      assertThatThrownBy(() -> receive(m2, NO_RESPONSE_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void resetClosesConnectionsAndAcceptsNewOnes() throws IOException {
    try (var before = connectAs("m2")) {
      send(before, 1);
      assertThat(receive(before, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(1);
      network.reset();
      assertThat(receive(before, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(-1);
    }
    try (var after = connectAs("m2")) {
      send(after, 2);
      assertThat(receive(after, RESPONSE_TIMEOUT_MILLIS)).isEqualTo(2);
    }
  }
}
