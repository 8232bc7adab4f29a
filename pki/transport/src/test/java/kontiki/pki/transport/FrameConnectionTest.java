package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FrameConnectionTest {
  private static final int MAX_FRAME = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final byte[] BYE = "bye".getBytes(UTF_8);

  @TempDir Path tempDir;
  private TestPki pki;

  @BeforeEach
  void createCertificates() {
    pki = TestPki.create(tempDir);
  }

  /** Echoes each frame, and closes on BYE. */
  private static final class EchoHandler implements FrameHandler {
    final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Override
    public void received(FrameConnection connection, byte[] frame) {
      events.add("frame");
      if (frame.length == BYE.length) {
        connection.close();
      } else {
        connection.send(frame);
      }
    }

    @Override
    public void closed(FrameConnection connection) {
      events.add("closed");
    }
  }

  private static final class RecordingHandler implements FrameHandler {
    private static final byte[] CLOSED = "closed".getBytes(UTF_8);
    private final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();

    @Override
    public void received(FrameConnection connection, byte[] frame) {
      frames.add(frame);
    }

    @Override
    public void closed(FrameConnection connection) {
      frames.add(CLOSED);
    }

    byte @Nullable [] next() throws InterruptedException {
      return frames.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private FrameServer serve(FrameHandler handler) throws IOException {
    return FrameServer.start(
        "test-in",
        List.of(new InetSocketAddress("localhost", 0)),
        pki.server(),
        MAX_FRAME,
        handler);
  }

  private static FrameClient client(TlsIdentity identity) {
    return new FrameClient("test-out", identity, MAX_FRAME, TIMEOUT, TIMEOUT);
  }

  @Test
  void framesOfAllSizesArriveWholeAndInOrder() throws Exception {
    List<byte[]> sent = new ArrayList<>();
    Random random = new Random(7);
    for (int size : new int[] {0, 1, 2, 100, 16_384, 16_385, 300_000, 1, MAX_FRAME - 4}) {
      byte[] frame = new byte[size];
      random.nextBytes(frame);
      sent.add(frame);
    }
    RecordingHandler inbox = new RecordingHandler();
    try (FrameServer server = serve(new EchoHandler());
        FrameClient client = client(pki.admin())) {
      FrameConnection connection =
          client.connect("localhost", server.address().getPort(), inbox).get();
      for (byte[] frame : sent) {
        int half = frame.length / 2;
        byte[] head = new byte[half];
        byte[] tail = new byte[frame.length - half];
        System.arraycopy(frame, 0, head, 0, half);
        System.arraycopy(frame, half, tail, 0, tail.length);
        connection.send(head, tail);
      }
      for (byte[] frame : sent) {
        assertThat(inbox.next()).isEqualTo(frame);
      }
      connection.send(BYE);
      assertThat(inbox.next()).isEqualTo(RecordingHandler.CLOSED);
    }
  }

  @Test
  void disconnectsPeerThatSendsOversizedFrame() throws Exception {
    EchoHandler echo = new EchoHandler();
    RecordingHandler inbox = new RecordingHandler();
    try (FrameServer server = serve(echo);
        FrameClient client = client(pki.admin())) {
      client
          .connect("localhost", server.address().getPort(), inbox)
          .get()
          .send(new byte[MAX_FRAME + 1]);
      assertThat(inbox.next()).isEqualTo(RecordingHandler.CLOSED);
      assertThat(echo.events.take()).isEqualTo("closed");
    }
  }

  @Test
  void rejectsUntrustedPeers() throws Exception {
    EchoHandler echo = new EchoHandler();
    try (FrameServer server = serve(echo)) {
      for (TlsIdentity identity : List.of(pki.untrusted(), pki.anonymous())) {
        RecordingHandler inbox = new RecordingHandler();
        try (FrameClient client = client(identity)) {
          // In TLS 1.3, a client learns that it was rejected only after it has started sending.
          client
              .connect("localhost", server.address().getPort(), inbox)
              .thenAccept(connection -> connection.send(new byte[10]))
              .exceptionally(_ -> null)
              .get();
          try (FrameClient known = client(pki.admin())) {
            RecordingHandler responses = new RecordingHandler();
            known
                .connect("localhost", server.address().getPort(), responses)
                .get()
                .send(new byte[10]);
            assertThat(responses.next()).hasSize(10);
          }
          assertThat(inbox.frames).allMatch(frame -> frame == RecordingHandler.CLOSED);
        }
      }
      assertThat(echo.events.stream().filter("frame"::equals)).hasSize(2);
    }
  }

  @Test
  void failsWhenConnectionIsRefused() throws Exception {
    int port;
    try (FrameServer server = serve(new EchoHandler())) {
      port = server.address().getPort();
    }
    try (FrameClient client = client(pki.admin())) {
      assertThatThrownBy(() -> client.connect("localhost", port, new RecordingHandler()).get())
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(ConnectException.class);
    }
  }
}
