package kontiki.pki.transport.advisories;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import kontiki.pki.transport.TlsServer;
import kontiki.pki.transport.TransportLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One HTTP/2 client sends frames that are cheap for it and costly for the server. */
class FloodTest {
  private static final int STREAMS = 10;

  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int CONTINUATION = 9;
  private static final int END_STREAM_AND_HEADERS = 5;
  private static final int REFUSED_STREAM = 7;
  private static final int ENHANCE_YOUR_CALM = 11;

  /** GET, http and / from HPACK's static table. */
  private static final byte[] GET = {(byte) 0x82, (byte) 0x86, (byte) 0x84};

  private final CountDownLatch finished = new CountDownLatch(1);
  private TlsServer server;
  private Socket socket;
  private DataInputStream in;

  @BeforeEach
  void connect() throws IOException {
    server =
        TlsServer.builder()
            .listenPlain(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .limits(TransportLimits.DEFAULT.withStreamsPerConnection(STREAMS))
            .http(_ -> finished.await())
            .start();
    socket = new Socket();
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout(30_000);
    socket.connect(server.addresses().getFirst());
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    send(frame(SETTINGS, 0, 0, new byte[0]));
  }

  @AfterEach
  void close() throws IOException {
    finished.countDown();
    socket.close();
    server.close();
  }

  private static byte[] frame(int type, int flags, int stream, byte[] payload) {
    return ByteBuffer.allocate(9 + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  private void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  private void requestAndCancel(int number) throws IOException {
    send(frame(HEADERS, END_STREAM_AND_HEADERS, 2 * number + 1, GET));
    send(frame(RST_STREAM, 0, 2 * number + 1, new byte[] {0, 0, 0, 8}));
  }

  /** Returns the payload of the next frame of a type. */
  private ByteBuffer next(int type) throws IOException {
    while (true) {
      int head = in.readInt();
      in.skipNBytes(5);
      byte[] payload = in.readNBytes(head >>> 8);
      if ((head & 0xff) == type) {
        return ByteBuffer.wrap(payload);
      }
    }
  }

  /** CVE-2023-44487: a cancelled stream no longer counts as open, but its handler still runs. */
  @Test
  void cancellingRequestsDoesNotLiftTheLimitOnRunningHandlers() throws IOException {
    for (int i = 0; i < 3 * STREAMS; i++) {
      requestAndCancel(i);
    }
    send(frame(HEADERS, END_STREAM_AND_HEADERS, 6 * STREAMS + 1, GET));
    assertThat(next(RST_STREAM).getInt()).isEqualTo(REFUSED_STREAM);
  }

  /** CVE-2019-9514: the server has to reset each stream beyond its limit. */
  @Test
  void resetFloodClosesConnection() throws IOException {
    ByteArrayOutputStream requests = new ByteArrayOutputStream();
    for (int i = 0; i <= 2 * STREAMS + TransportLimits.DEFAULT.resetsPerHalfMinute(); i++) {
      requests.write(frame(HEADERS, END_STREAM_AND_HEADERS, 2 * i + 1, GET));
    }
    send(requests.toByteArray());
    assertThat(next(GOAWAY).getInt(4)).isEqualTo(ENHANCE_YOUR_CALM);
  }

  /** CVE-2019-9512: the client sends more pings than the sockets can buffer responses for. */
  @Test
  void unreadPingResponsesCloseConnection() {
    ByteBuffer pings = ByteBuffer.allocate(17 * 500_000);
    while (pings.hasRemaining()) {
      pings.put(frame(PING, 0, 0, new byte[8]));
    }
    assertThatThrownBy(
            () -> {
              send(pings.array());
              for (int i = 0; i < 500_000; i++) {
                next(PING);
              }
            })
        .isInstanceOfAny(SocketException.class, EOFException.class);
  }

  /** CVE-2023-45288. */
  @Test
  void endlessHeadersCloseConnection() throws IOException {
    send(frame(HEADERS, 0, 1, GET));
    byte[] more = frame(CONTINUATION, 0, 1, new byte[16_000]);
    // A quarter more than the limit is read, so that a small excess costs only the request.
    int limit = TransportLimits.DEFAULT.headerBytes() / 4 * 5;
    for (int sent = 0; sent <= limit; sent += 16_000) {
      send(more);
    }
    assertThat(next(GOAWAY).getInt(4)).isNotZero();
  }
}
