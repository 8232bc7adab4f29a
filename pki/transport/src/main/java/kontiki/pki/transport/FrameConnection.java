package kontiki.pki.transport;

import com.google.common.base.Throwables;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mutual TLS connection that carries frames, each with a four-byte length prefix. Thread-safe;
 * the frames sent by one thread arrive in order.
 */
public final class FrameConnection {
  /** The ALPN protocol name. A change to the frame format needs a new name. */
  static final String PROTOCOL = "kontiki-frames/1";

  private static final Logger LOG = LoggerFactory.getLogger(FrameConnection.class);
  private static final int LENGTH_BYTES = 4;

  private final Channel channel;
  private final CompletableFuture<FrameConnection> opened = new CompletableFuture<>();

  private FrameConnection(Channel channel) {
    this.channel = channel;
  }

  /** Installs the TLS handler and the frame decoder on {@code channel}. */
  static FrameConnection attach(
      Channel channel, SslHandler tls, int maxFrameBytes, FrameHandler handler) {
    FrameConnection connection = new FrameConnection(channel);
    channel
        .pipeline()
        .addLast(
            tls,
            new LengthFieldBasedFrameDecoder(maxFrameBytes, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
            connection.new InboundHandler(handler));
    return connection;
  }

  /** Completes when the handshake succeeds, or exceptionally if it fails. */
  CompletableFuture<FrameConnection> opened() {
    return opened;
  }

  /** Sends the parts as one frame. The frame is silently dropped if the connection is closed. */
  public void send(byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteBuf frame = channel.alloc().directBuffer(LENGTH_BYTES + length).writeInt(length);
    for (byte[] part : parts) {
      frame.writeBytes(part);
    }
    var _ = channel.writeAndFlush(frame, channel.voidPromise());
  }

  /** Returns false while the send buffer is full and the caller should stop sending. */
  public boolean isWritable() {
    return channel.isWritable();
  }

  public boolean isOpen() {
    return channel.isActive();
  }

  /** Returns the thread on which the {@link FrameHandler} is called. */
  public Executor eventLoop() {
    return channel.eventLoop();
  }

  public SocketAddress remote() {
    return channel.remoteAddress();
  }

  public void close() {
    var _ = channel.close();
  }

  private final class InboundHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private final FrameHandler handler;

    InboundHandler(FrameHandler handler) {
      this.handler = handler;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess()) {
          opened.complete(FrameConnection.this);
        } else {
          Throwable reason = Throwables.getRootCause(handshake.cause());
          // Do not log port probes, which close without sending anything.
          if (!(reason instanceof ClosedChannelException)) {
            LOG.info(
                "TLS handshake failed: remote={} reason=\"{}\"",
                channel.remoteAddress(),
                reason.getMessage());
          }
          opened.completeExceptionally(handshake.cause());
          close();
        }
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
      byte[] bytes = new byte[frame.readableBytes()];
      frame.readBytes(bytes);
      handler.received(FrameConnection.this, bytes);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      if (opened.completeExceptionally(new ClosedChannelException())
          || opened.isCompletedExceptionally()) {
        return;
      }
      handler.closed(FrameConnection.this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      LOG.debug("closing a connection: remote={}", channel.remoteAddress(), cause);
      close();
    }
  }
}
