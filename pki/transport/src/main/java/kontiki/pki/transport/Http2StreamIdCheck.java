package kontiki.pki.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameLogger;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.logging.LogLevel;

/**
 * Closes a server's HTTP/2 connection if a request does not have a new, higher stream ID (RFC 9113,
 * 5.1.1). Netty would only reset that stream. This is a frame logger because no other hook sees a
 * frame before Netty's decoder does; it logs nothing. Stateless.
 */
public final class Http2StreamIdCheck extends Http2FrameLogger {
  public static final Http2StreamIdCheck INSTANCE = new Http2StreamIdCheck();

  private Http2StreamIdCheck() {
    super(LogLevel.TRACE);
  }

  @Override
  public boolean isEnabled() {
    return false;
  }

  @Override
  public void logHeaders(
      Direction direction,
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int padding,
      boolean endStream) {
    // Trailers have no method, and may arrive after the server has reset their stream.
    if (direction == Direction.INBOUND
        && headers.method() != null
        && ctx.handler() instanceof Http2ConnectionHandler handler
        && handler.connection().remote().mayHaveCreatedStream(streamId)) {
      handler.onError(
          ctx,
          false,
          Http2Exception.connectionError(
              Http2Error.PROTOCOL_ERROR, "the stream ID %d is not new", streamId));
    }
  }

  @Override
  public void logHeaders(
      Direction direction,
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int streamDependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endStream) {
    logHeaders(direction, ctx, streamId, headers, padding, endStream);
  }
}
