package kontiki.pki.transport.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;

/** Discards the data that the client still sends on a rejected stream. */
public record RejectedStream(Http2ServerConnection connection, Http2Stream stream)
    implements Http2StreamAcceptor.StreamHandler {
  /** Sends a response that has only headers. */
  public static RejectedStream respond(
      Http2ServerConnection connection, Http2Stream stream, Http2Headers response) {
    connection.queue().add(() -> connection.writeLastHeaders(stream, response));
    return new RejectedStream(connection, stream);
  }

  @Override
  public void data(ByteBuf data, boolean end) {
    connection.consume(stream, data.readableBytes());
  }

  @Override
  public void end() {}

  @Override
  public void closed() {}
}
