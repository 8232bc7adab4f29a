package kontiki.pki.transport.streams;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import kontiki.pki.transport.Duplex;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of a WebSocket (RFC 6455) on an upgraded connection. One thread reads, which also
 * replies to pings; any thread may write.
 */
public final class WebSocketConnection implements Closeable {
  /** The maximum size of a client frame. Longer messages arrive in several frames. */
  private static final int FRAME_MAX_BYTES = 4 << 20;

  /** Defined in RFC 6455, 1.3. */
  private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  private static final Logger LOG = LoggerFactory.getLogger(WebSocketConnection.class);

  private final BlockingFrameCodec frames;
  private boolean readingText;

  public WebSocketConnection(Duplex client) {
    WebSocketDecoderConfig config =
        WebSocketDecoderConfig.newBuilder()
            .expectMaskedFrames(true)
            .maxFramePayloadLength(FRAME_MAX_BYTES)
            .build();
    this.frames =
        new BlockingFrameCodec(
            client.in(),
            client.out(),
            new WebSocket13FrameDecoder(config),
            new WebSocket13FrameEncoder(false));
  }

  /** Returns whether the request asks for a WebSocket upgrade. */
  public static boolean isRequested(Headers request) {
    return request.first("upgrade").filter("websocket"::equalsIgnoreCase).isPresent();
  }

  /** Returns the subprotocols that the client offers; empty if it does not request a WebSocket. */
  public static List<String> offered(Headers request) {
    return isRequested(request)
        ? request.all("sec-websocket-protocol").stream()
            .flatMap(line -> Arrays.stream(line.split(",")))
            .map(String::strip)
            .toList()
        : List.of();
  }

  /**
   * Returns the headers of the 101 response to a WebSocket request.
   *
   * @param protocol one of the offered subprotocols; empty for none
   */
  public static Headers accept(Headers request, String protocol) {
    String key = request.first("sec-websocket-key").orElse("") + ACCEPT_SUFFIX;
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-1").digest(key.getBytes(StandardCharsets.ISO_8859_1));
      Headers headers =
          Headers.of(
              "connection",
              "Upgrade",
              "upgrade",
              "websocket",
              "sec-websocket-accept",
              Base64.getEncoder().encodeToString(digest));
      return protocol.isEmpty() ? headers : headers.with("sec-websocket-protocol", protocol);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-1 is not available in this JDK", e);
    }
  }

  /**
   * A message, or a fragment of a long one.
   *
   * @param begins whether this is the message's first fragment
   */
  public record Part(boolean begins, byte[] content) {}

  /** Returns the next message or fragment, or null when the client has closed. */
  public @Nullable Part read() throws IOException {
    for (Object frame = frames.read(); frame != null; frame = frames.read()) {
      try {
        switch (frame) {
          case CloseWebSocketFrame _ -> {
            return null;
          }
          case PingWebSocketFrame ping ->
              frames.write(new PongWebSocketFrame(ping.content().retain()));
          case PongWebSocketFrame _ -> {}
          case ContinuationWebSocketFrame more -> {
            return new Part(false, ByteBufUtil.getBytes(more.content()));
          }
          case WebSocketFrame message -> {
            readingText = message instanceof TextWebSocketFrame;
            return new Part(true, ByteBufUtil.getBytes(message.content()));
          }
          default -> throw new IOException("unexpected: " + frame);
        }
      } finally {
        ReferenceCountUtil.release(frame);
      }
    }
    return null;
  }

  /** Returns whether the part that {@link #read} last returned belongs to a text message. */
  public boolean lastPartWasText() {
    return readingText;
  }

  /** Reads until the client closes or disconnects, only to reply to its pings. */
  public void awaitClose() {
    try {
      while (read() != null) {
        // Discard the client's messages.
      }
    } catch (IOException e) {
      LOG.debug("WebSocket client disconnected cause={}", e.getMessage());
    }
  }

  /** Sends the pieces as one binary message. */
  public void send(byte[]... pieces) throws IOException {
    ByteBuf message = Unpooled.wrappedBuffer(pieces);
    frames.write(new BinaryWebSocketFrame(message));
  }

  /** Sends the pieces, which together must be valid UTF-8, as one text message. */
  public void sendText(byte[]... pieces) throws IOException {
    frames.write(new TextWebSocketFrame(Unpooled.wrappedBuffer(pieces)));
  }

  /** Sends a normal close frame to the client. */
  @Override
  public void close() throws IOException {
    frames.write(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
  }
}
