package kontiki.pki.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Detects the protocol of a plaintext connection, which has no ALPN. A connection that starts with
 * the HTTP/2 preface, as gRPC clients do, is HTTP/2; anything else is HTTP/1.1. The connection is
 * closed if the protocol is not detected in time. One instance per connection, confined to its
 * event loop.
 */
public final class PlainProtocol extends ByteToMessageDecoder {
  /** Adds the handlers for the detected protocol. */
  public interface Install {
    void run(ChannelHandlerContext ctx, boolean http2, @Nullable SSLSession session);
  }

  private final Install install;
  private final Duration timeout;

  public PlainProtocol(Install install, Duration timeout) {
    this.install = install;
    this.timeout = timeout;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) throws Exception {
    var timer =
        ctx.executor()
            .schedule(
                () -> {
                  if (!ctx.isRemoved()) {
                    var _ = ctx.close();
                  }
                },
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
    var _ = ctx.channel().closeFuture().addListener(_ -> timer.cancel(false));
    super.channelActive(ctx);
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
    try {
      int seen = Math.min(in.readableBytes(), preface.readableBytes());
      boolean http2 = in.slice(in.readerIndex(), seen).equals(preface.slice(0, seen));
      if (http2 && seen < preface.readableBytes()) {
        return; // still ambiguous
      }
      install.run(ctx, http2, null);
      ctx.pipeline().remove(this);
    } finally {
      preface.release();
    }
  }
}
