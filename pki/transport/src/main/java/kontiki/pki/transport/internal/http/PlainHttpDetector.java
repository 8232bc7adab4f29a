package kontiki.pki.transport.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Inspects the first five bytes of a connection before TLS. A plain HTTP client gets the same error
 * response as from a Go server, instead of a TLS alert that it cannot read. One instance per
 * connection, confined to its event loop.
 */
public final class PlainHttpDetector extends ByteToMessageDecoder {
  private static final int PREFIX_BYTES = 5;

  private static final List<String> METHODS =
      List.of("GET /", "HEAD ", "POST ", "PUT /", "OPTIO", "PATCH", "DELET", "CONNE");

  private static final String RESPONSE =
      "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (in.readableBytes() < PREFIX_BYTES) {
      return;
    }
    String prefix = in.toString(in.readerIndex(), PREFIX_BYTES, StandardCharsets.ISO_8859_1);
    if (METHODS.contains(prefix)) {
      in.skipBytes(in.readableBytes());
      // Write through this handler's context to bypass the TLS handler after it.
      var _ =
          ctx.writeAndFlush(Unpooled.copiedBuffer(RESPONSE, StandardCharsets.US_ASCII))
              .addListener(ChannelFutureListener.CLOSE);
    } else {
      ctx.pipeline().remove(this);
    }
  }
}
