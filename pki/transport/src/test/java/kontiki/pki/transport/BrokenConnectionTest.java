package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Broken client connections are routine. They log no warning, and at most one line without a stack
 * trace.
 */
@Timeout(60)
class BrokenConnectionTest {
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private static final Logger TRANSPORT_LOGGER =
      (Logger) LoggerFactory.getLogger("kontiki.pki.transport");
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final byte[] SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

  /** GET https://x/ as one HEADERS frame on stream 1. */
  private static final byte[] GET = {
    0, 0, 6, 1, 5, 0, 0, 0, 1, (byte) 0x82, (byte) 0x84, (byte) 0x87, 0x41, 1, 'x'
  };

  @TempDir static Path tempDir;
  private static TestPki pki;

  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final CountDownLatch handling = new CountDownLatch(1);
  private final CountDownLatch responding = new CountDownLatch(1);
  private final CountDownLatch handled = new CountDownLatch(1);
  private TlsServer server;

  /** How far the client gets before it breaks the connection. */
  enum Stage {
    CONNECTING,
    HALF_A_HANDSHAKE,
    HTTP1_HANDSHAKE,
    HTTP1_REQUEST,
    HTTP2_HANDSHAKE,
    HTTP2_PREFACE,
    HTTP2_REQUEST
  }

  /** How the client breaks the connection. */
  enum BreakMode {
    RESET,
    /** Bytes that are not a TLS record. */
    GARBAGE
  }

  @BeforeAll
  static void createPki() {
    pki = TestPki.create(tempDir.resolve("pki"));
  }

  @BeforeEach
  void start() throws IOException {
    server =
        TlsServer.builder()
            .listen(new InetSocketAddress("127.0.0.1", 0))
            .identity(pki.server())
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .http(exchange -> {
              handling.countDown();
              responding.await();
              try {
                exchange.respond(200, Headers.empty(), new byte[1 << 20]);
              } finally {
                handled.countDown();
              }
            })
            .start();
    TRANSPORT_LOGGER.setLevel(Level.DEBUG);
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    ROOT.addAppender(log);
  }

  @AfterEach
  void stop() {
    responding.countDown();
    server.close();
    ROOT.detachAppender(log);
    TRANSPORT_LOGGER.setLevel(null);
  }

  @ParameterizedTest
  @EnumSource(Stage.class)
  void resetLogsNoWarning(Stage when) throws Exception {
    breakConnection(when, BreakMode.RESET);
  }

  @ParameterizedTest
  @EnumSource(
      value = Stage.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = {"CONNECTING", "HALF_A_HANDSHAKE"})
  void garbageLogsNoWarning(Stage when) throws Exception {
    breakConnection(when, BreakMode.GARBAGE);
  }

  @Test
  void resetDuringResponseLogsNoWarning() throws Exception {
    try (Socket socket = connect()) {
      SSLSocket tls = handshake(socket, "http/1.1");
      send(tls, "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
      handling.await();
      responding.countDown();
      assertThat(tls.getInputStream().read()).isEqualTo('H');
      reset(socket);
    }
    handled.await();
    assertQuiet();
  }

  private void breakConnection(Stage when, BreakMode how) throws Exception {
    try (Socket socket = connect()) {
      switch (when) {
        case CONNECTING -> {}
        case HALF_A_HANDSHAKE -> send(socket, new byte[] {22, 3, 1, 2, 0, 1, 0, 1});
        case HTTP1_HANDSHAKE -> handshake(socket, "http/1.1");
        case HTTP1_REQUEST -> {
          send(
              handshake(socket, "http/1.1"),
              "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
          handling.await();
        }
        case HTTP2_HANDSHAKE -> handshake(socket, "h2");
        case HTTP2_PREFACE -> {
          // The server's SETTINGS frame shows that it has processed the preface.
          assertThat(http2(socket).getInputStream().read()).isNotNegative();
        }
        case HTTP2_REQUEST -> {
          send(http2(socket), GET);
          handling.await();
        }
      }
      switch (how) {
        case RESET -> reset(socket);
        case GARBAGE -> {
          send(socket, "this is no TLS record at all\n".getBytes(US_ASCII));
          // Returns when the server has closed the connection.
          var _ = socket.getInputStream().readAllBytes();
        }
      }
    }
    await(0);
    // A handler that is still running responds on the closed connection.
    responding.countDown();
    if (handling.getCount() == 0) {
      handled.await();
    }
    assertQuiet();
  }

  private static SSLSocket http2(Socket socket) throws IOException {
    SSLSocket tls = handshake(socket, "h2");
    send(tls, PREFACE.getBytes(US_ASCII));
    send(tls, SETTINGS);
    return tls;
  }

  private Socket connect() throws Exception {
    Socket socket = new Socket();
    socket.connect(server.addresses().getFirst());
    await(1);
    return socket;
  }

  private static SSLSocket handshake(Socket socket, String protocol) throws IOException {
    SSLSocket tls =
        (SSLSocket)
            pki.admin()
                .sslContext()
                .getSocketFactory()
                .createSocket(socket, "localhost", socket.getPort(), false);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {protocol});
    tls.setSSLParameters(parameters);
    tls.startHandshake();
    return tls;
  }

  private static void send(Socket socket, byte[] bytes) throws IOException {
    OutputStream out = socket.getOutputStream();
    out.write(bytes);
    out.flush();
  }

  private static void reset(Socket socket) throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  private void await(int connections) throws InterruptedException {
    Awaitility.await(connections + " connections")
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .forever()
        .until(() -> server.connections() == connections);
  }

  private void assertQuiet() throws InterruptedException {
    await(0);
    assertThat(log.list)
        .allSatisfy(event -> {
          assertThat(event.getLevel().isGreaterOrEqual(Level.WARN)).as("%s", event).isFalse();
          assertThat(event.getThrowableProxy()).as("%s", event).isNull();
        });
  }
}
