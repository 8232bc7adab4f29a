package kontiki.node.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Takes its frames from Netty's encoder. */
class WebSocketCloseHandlerTest {
  private static final int[] SIZES = {0, 1, 125, 126, 127, 65_535, 65_536};

  private static ByteBuf written(EmbeddedChannel channel) {
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      all.writeBytes(part);
      part.release();
    }
    return all;
  }

  private static ByteBuf encode(WebSocketFrame frame, boolean isMasked) {
    EmbeddedChannel channel = new EmbeddedChannel(new WebSocket13FrameEncoder(isMasked));
    channel.writeOutbound(frame);
    return written(channel);
  }

  @Test
  void closeFrameFollowsTheFrameInProgress() {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      ByteBuf stream = Unpooled.buffer();
      TreeSet<Integer> boundaries = new TreeSet<>();
      boundaries.add(0);
      for (int i = 0; i < 3; i++) {
        byte[] payload = new byte[SIZES[random.nextInt(SIZES.length)]];
        random.nextBytes(payload);
        var frame = new BinaryWebSocketFrame(Unpooled.wrappedBuffer(payload));
        boundaries.add(stream.writeBytes(encode(frame, random.nextBoolean())).writerIndex());
      }
      int near = boundaries.floor(random.nextInt(boundaries.last()));
      int stop = Math.min(near + random.nextInt(16), boundaries.last());
      ByteBuf expected =
          stream
              .copy(0, boundaries.ceiling(stop))
              .writeBytes(encode(new CloseWebSocketFrame(1001, ""), false));

      WebSocketCloseHandler handler = new WebSocketCloseHandler();
      EmbeddedChannel channel = new EmbeddedChannel(handler);
      writeInPieces(channel, stream.readSlice(stop), random);
      handler.goAway(channel.pipeline().context(handler));
      writeInPieces(channel, stream, random);
      handler.goAway(channel.pipeline().context(handler));
      assertThat(written(channel)).as("round %d", round).isEqualTo(expected);
    }
  }

  private static void writeInPieces(EmbeddedChannel channel, ByteBuf bytes, Random random) {
    while (bytes.isReadable()) {
      int size = 1 + random.nextInt(random.nextBoolean() ? 4 : 50_000);
      channel.writeOutbound(bytes.readRetainedSlice(Math.min(size, bytes.readableBytes())));
    }
  }

  @Test
  void addsNothingToTheCloseFrameOfTheBackend() {
    WebSocketCloseHandler handler = new WebSocketCloseHandler();
    EmbeddedChannel channel = new EmbeddedChannel(handler);
    channel.writeOutbound(encode(new CloseWebSocketFrame(1000, ""), false));
    handler.goAway(channel.pipeline().context(handler));
    assertThat(ByteBufUtil.hexDump(written(channel))).isEqualTo("880203e8");
  }
}
