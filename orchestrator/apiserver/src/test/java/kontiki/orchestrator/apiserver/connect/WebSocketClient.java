package kontiki.orchestrator.apiserver.connect;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.UpgradedConnection;

/** A frame-level WebSocket client that behaves like a browser. */
final class WebSocketClient implements AutoCloseable {
  private static final int FRAME_MAX_BYTES = 1 << 20;

  private final HttpsClient https;
  private final UpgradedConnection connection;
  private final EmbeddedChannel decoder =
      new EmbeddedChannel(new WebSocket13FrameDecoder(false, false, FRAME_MAX_BYTES));
  private final EmbeddedChannel encoder = new EmbeddedChannel(new WebSocket13FrameEncoder(true));

  WebSocketClient(TestApiServer server, String path, String protocol) throws IOException {
    this(server, admin(server.pki()), path, protocol);
  }

  WebSocketClient(TestApiServer server, TlsIdentity identity, String path, String protocol)
      throws IOException {
    https = HttpsClient.create(identity);
    Headers headers =
        Headers.of(
            "connection", "Upgrade",
            "upgrade", "websocket",
            "sec-websocket-version", "13",
            "sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ==",
            "sec-websocket-protocol", protocol);
    URI address = URI.create(server.url() + path);
    connection = https.upgrade(new UpgradedConnection.Request("GET", address, headers));
  }

  private static TlsIdentity admin(PkiDirectory pki) {
    return TlsIdentity.load(
        pki.certificate(CertificateSet.API_SERVER, "admin"),
        pki.key(CertificateSet.API_SERVER, "admin"),
        pki.caCertificate(CertificateSet.API_SERVER));
  }

  UpgradedConnection connection() {
    return connection;
  }

  /** Sends a message prefixed with a channel number. */
  void send(int channel, String text) throws IOException {
    ByteBuf message = Unpooled.buffer().writeByte(channel);
    message.writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
    send(new BinaryWebSocketFrame(message));
  }

  /** Sends a close frame but leaves the connection open. */
  void sendClose() throws IOException {
    send(new CloseWebSocketFrame());
  }

  /** Sends a message in two frames. */
  void sendInParts(int channel, String first, String second) throws IOException {
    byte[] start = first.getBytes(StandardCharsets.ISO_8859_1);
    byte[] end = second.getBytes(StandardCharsets.ISO_8859_1);
    send(
        new BinaryWebSocketFrame(false, 0, Unpooled.buffer().writeByte(channel).writeBytes(start)));
    send(new ContinuationWebSocketFrame(true, 0, Unpooled.wrappedBuffer(end)));
  }

  private void send(WebSocketFrame frame) throws IOException {
    encoder.writeOutbound(frame);
    for (ByteBuf bytes = encoder.readOutbound(); bytes != null; bytes = encoder.readOutbound()) {
      connection.out().write(ByteBufUtil.getBytes(bytes));
      bytes.release();
    }
    connection.out().flush();
  }

  /** Returns the payload of the next frame. */
  byte[] receive() throws IOException {
    WebSocketFrame frame = decoder.readInbound();
    byte[] piece = new byte[16 * 1024];
    while (frame == null) {
      int read = connection.in().read(piece);
      if (read < 0) {
        throw new EOFException("the server has closed the connection");
      }
      decoder.writeInbound(Unpooled.copiedBuffer(piece, 0, read));
      frame = decoder.readInbound();
    }
    byte[] content = ByteBufUtil.getBytes(frame.content());
    frame.release();
    return content;
  }

  @Override
  public void close() throws IOException {
    connection.close();
    https.close();
  }
}
