package kontiki.pki.transport.streams;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.spdy.DefaultSpdyDataFrame;
import io.netty.handler.codec.spdy.DefaultSpdyPingFrame;
import io.netty.handler.codec.spdy.DefaultSpdySynStreamFrame;
import io.netty.handler.codec.spdy.SpdyDataFrame;
import io.netty.handler.codec.spdy.SpdyFrameCodec;
import io.netty.handler.codec.spdy.SpdyPingFrame;
import io.netty.handler.codec.spdy.SpdyRstStreamFrame;
import io.netty.handler.codec.spdy.SpdySynReplyFrame;
import io.netty.handler.codec.spdy.SpdyVersion;
import io.netty.util.ReferenceCountUtil;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.util.Map;
import kontiki.pki.transport.UpgradedConnection;
import org.jspecify.annotations.Nullable;

/**
 * The client side of SPDY/3.1 on an upgraded connection, as kubelets and container runtimes
 * implement it. They have no flow control, so a slow reader stalls the whole connection. One thread
 * opens streams and then reads; any thread may write.
 */
public final class SpdyConnection implements Closeable {
  private static final byte NORMAL_PRIORITY = 0;

  private final UpgradedConnection connection;
  private final BlockingFrameCodec frames;
  private int lastStream = -1;

  public SpdyConnection(UpgradedConnection connection) {
    this.connection = connection;
    this.frames =
        new BlockingFrameCodec(
            connection.in(),
            connection.out(),
            new SpdyFrameCodec(SpdyVersion.SPDY_3_1),
            new SpdyFrameCodec(SpdyVersion.SPDY_3_1));
  }

  /**
   * Data received on a stream.
   *
   * @param last whether this is the stream's last data
   */
  public record Data(int stream, byte[] content, boolean last) {}

  /**
   * Opens a stream with one header and waits for the server's reply, because the server discards
   * data sent earlier.
   */
  public int open(String header, String value) throws IOException {
    return open(Map.of(header, value));
  }

  /** Opens a stream with several headers, whose names must be in lower case. */
  public int open(Map<String, String> headers) throws IOException {
    lastStream += 2;
    DefaultSpdySynStreamFrame synStream =
        new DefaultSpdySynStreamFrame(lastStream, 0, NORMAL_PRIORITY);
    headers.forEach(synStream.headers()::set);
    frames.write(synStream);
    for (Object frame = frames.read(); frame != null; frame = frames.read()) {
      try {
        if (frame instanceof SpdySynReplyFrame reply && reply.streamId() == lastStream) {
          return lastStream;
        }
        if (frame instanceof SpdyRstStreamFrame || frame instanceof SpdyDataFrame) {
          throw new IOException("the server rejected the stream " + headers);
        }
        replyToPing(frame);
      } finally {
        ReferenceCountUtil.release(frame);
      }
    }
    throw new EOFException("the server has closed the connection");
  }

  /** Returns the next data, or null when the server has closed the connection. */
  public @Nullable Data read() throws IOException {
    for (Object frame = frames.read(); frame != null; frame = frames.read()) {
      try {
        if (frame instanceof SpdyDataFrame data) {
          return new Data(data.streamId(), ByteBufUtil.getBytes(data.content()), data.isLast());
        }
        if (frame instanceof SpdyRstStreamFrame reset) {
          return new Data(reset.streamId(), new byte[0], true);
        }
        replyToPing(frame);
      } finally {
        ReferenceCountUtil.release(frame);
      }
    }
    return null;
  }

  private void replyToPing(Object frame) throws IOException {
    if (frame instanceof SpdyPingFrame ping) {
      frames.write(new DefaultSpdyPingFrame(ping.id()));
    }
  }

  /**
   * Sends data on a stream.
   *
   * @param last whether this is the stream's last data
   */
  public void send(int stream, byte[] content, boolean last) throws IOException {
    DefaultSpdyDataFrame data = new DefaultSpdyDataFrame(stream, Unpooled.wrappedBuffer(content));
    data.setLast(last);
    frames.write(data);
  }

  /** Closes all streams, which also unblocks threads that are reading or writing. */
  @Override
  public void close() throws IOException {
    connection.close();
  }
}
