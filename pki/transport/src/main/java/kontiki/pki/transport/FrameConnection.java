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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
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
    DeadPeerDetection.enableForMember(channel);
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

    /** The frames that were read before reading was paused. Null once the peer is admitted. */
    private @Nullable List<byte[]> held = new ArrayList<>();

    InboundHandler(FrameHandler handler) {
      this.handler = handler;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess()) {
          awaitAdmission(ctx);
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

    private void awaitAdmission(ChannelHandlerContext ctx) {
      SSLSession session = ctx.pipeline().get(SslHandler.class).engine().getSession();
      CompletableFuture<Boolean> admitted = handler.admit(FrameConnection.this, session);
      if (admitted.isDone()) {
        finishAdmission(admitted.join());
        return;
      }
      channel.config().setAutoRead(false);
      var _ =
          admitted
              .thenAcceptAsync(this::finishAdmission, ctx.executor())
              .exceptionally(failure -> {
                exceptionCaught(ctx, failure);
                return null;
              });
    }

    private void finishAdmission(boolean admitted) {
      if (!admitted || !opened.complete(FrameConnection.this)) {
        close();
        return;
      }
      List<byte[]> frames = Objects.requireNonNull(held);
      held = null;
      frames.forEach(frame -> handler.received(FrameConnection.this, frame));
      channel.config().setAutoRead(true);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
      byte[] bytes = new byte[frame.readableBytes()];
      frame.readBytes(bytes);
      if (held == null) {
        handler.received(FrameConnection.this, bytes);
      } else {
        held.add(bytes);
      }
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
