package kontiki.pki.transport.streams;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs a Netty frame codec on blocking streams. One thread reads; any thread may write. Nothing is
 * queued: writes block while the peer is not reading, and unread data stays with the peer.
 */
final class BlockingFrameCodec {
  private static final int READ_BUFFER_BYTES = 16 * 1024;

  private final InputStream in;
  private final OutputStream out;
  private final EmbeddedChannel decoder;
  private final EmbeddedChannel encoder;
  private final ReentrantLock writeLock = new ReentrantLock();

  BlockingFrameCodec(
      InputStream in, OutputStream out, ChannelHandler decoder, ChannelHandler encoder) {
    this.in = in;
    this.out = out;
    this.decoder = new EmbeddedChannel(decoder);
    this.encoder = new EmbeddedChannel(encoder);
  }

  /** Returns the next frame, which the caller must release, or null when the peer has closed. */
  @Nullable Object read() throws IOException {
    byte[] buffer = new byte[READ_BUFFER_BYTES];
    Object frame = decoder.readInbound();
    while (frame == null) {
      int length = in.read(buffer);
      if (length < 0) {
        return null;
      }
      try {
        decoder.writeInbound(Unpooled.copiedBuffer(buffer, 0, length));
      } catch (DecoderException e) {
        throw new IOException("the frame is malformed: " + e.getMessage(), e);
      }
      frame = decoder.readInbound();
    }
    return frame;
  }

  /** Sends a frame, and releases it. */
  void write(Object frame) throws IOException {
    writeLock.lock();
    try {
      encoder.writeOutbound(frame);
      for (ByteBuf bytes = encoder.readOutbound(); bytes != null; bytes = encoder.readOutbound()) {
        try {
          bytes.readBytes(out, bytes.readableBytes());
        } finally {
          bytes.release();
        }
      }
      out.flush();
    } finally {
      writeLock.unlock();
    }
  }
}
