package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the HTTP/2 frames with which the gateway ends a stream before its request is complete. */
class Http2FramesTest {
  /** POST http://a/ in HPACK. */
  private static final String POST = "838684010161";

  private static final String CONTENT_LENGTH_1 = "0f0d0131";

  private record Frame(byte type, boolean endsStream, String payload) {}

  private TestGateway gateway;
  private Socket socket;

  @BeforeEach
  void connect() throws IOException {
    gateway = new TestGateway();
    socket = gateway.connect();
    socket.setTcpNoDelay(true);
    socket
        .getOutputStream()
        .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.UTF_8));
    // No body can be sent until the test opens its stream's flow-control window.
    write(Http2FrameTypes.SETTINGS, 0, 0, "000400000000");
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
    gateway.close();
  }

  @Test
  void sendsItsOwnResponseBeforeTheReset() throws IOException {
    assertThat(responseBody(1, POST)).isEqualTo("no route for host 'a'\n");
    assertReset(Http2Error.NO_ERROR);
  }

  @Test
  void sendsThePodsResponseBeforeTheReset() throws IOException {
    try (TestBackendServer pod = TestBackendServer.of(exchange -> exchange.respond(403, "no"))) {
      gateway.serve(pod.address());
      assertThat(responseBody(1, POST)).startsWith("no");
      assertReset(Http2Error.NO_ERROR);
    }
  }

  @Test
  void keepsTheConnectionOpenAfterManyUnwantedSmallBodies() throws IOException {
    for (int stream = 1; stream < 600; stream += 2) {
      assertThat(responseBody(stream, POST + CONTENT_LENGTH_1)).startsWith("no route");
      write(Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream, "00");
    }
  }

  @Test
  void resetsARequestWithoutAScheme() throws IOException {
    write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, 1, "8284010161");
    assertReset(Http2Error.PROTOCOL_ERROR);
  }

  @Test
  void resetsAStreamWithTheCodeOfItsError() throws IOException {
    write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 1, POST + CONTENT_LENGTH_1);
    write(Http2FrameTypes.DATA, Http2Flags.END_STREAM, 1, "0000");
    assertReset(Http2Error.PROTOCOL_ERROR);
  }

  @Test
  void closesTheConnectionOfARequestWithALowerStreamId() throws IOException {
    write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 5, POST);
    write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 3, POST);
    String goAway = payloadOfNext(Http2FrameTypes.GO_AWAY);
    assertThat(Http2Error.valueOf(goAway.charAt(7))).isEqualTo(Http2Error.PROTOCOL_ERROR);
  }

  /** Starts a request, and opens the window only after the response's headers. */
  private String responseBody(int stream, String headers) throws IOException {
    write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, headers);
    StringBuilder body = new StringBuilder();
    while (true) {
      Frame frame = read();
      assertThat(frame.type).isNotIn(Http2FrameTypes.RST_STREAM, Http2FrameTypes.GO_AWAY);
      if (frame.type == Http2FrameTypes.HEADERS) {
        write(Http2FrameTypes.WINDOW_UPDATE, 0, stream, "00001000");
      } else if (frame.type == Http2FrameTypes.DATA) {
        body.append(frame.payload);
        if (frame.endsStream) {
          return body.toString();
        }
      }
    }
  }

  private void assertReset(Http2Error error) throws IOException {
    String reset = payloadOfNext(Http2FrameTypes.RST_STREAM);
    assertThat(Http2Error.valueOf(reset.charAt(3))).isEqualTo(error);
  }

  private String payloadOfNext(byte type) throws IOException {
    Frame frame = read();
    while (frame.type != type) {
      frame = read();
    }
    return frame.payload;
  }

  private void write(byte type, int flags, int stream, String hex) throws IOException {
    byte[] payload = HexFormat.of().parseHex(hex);
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
    frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(stream).put(payload);
    socket.getOutputStream().write(frame.array());
  }

  private Frame read() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int lengthAndType = in.readInt();
    boolean endsStream = (in.readByte() & Http2Flags.END_STREAM) != 0;
    in.skipNBytes(Integer.BYTES);
    byte[] payload = in.readNBytes(lengthAndType >>> 8);
    return new Frame((byte) lengthAndType, endsStream, new String(payload, StandardCharsets.UTF_8));
  }
}
