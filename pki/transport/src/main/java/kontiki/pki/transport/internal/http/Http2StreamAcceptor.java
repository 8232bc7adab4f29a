package kontiki.pki.transport.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;

/** Creates a handler for each request stream of an HTTP/2 connection. */
public interface Http2StreamAcceptor {
  /** Receives the events of one stream after its headers. All calls are on the event loop. */
  interface StreamHandler {
    /** Called with body data, which is borrowed: retain it to use it after the call. */
    void data(ByteBuf data, boolean end);

    /** Called when the request ends with a HEADERS frame (trailers, or no body). */
    void end();

    /** Called when the stream has closed, whether or not it completed. */
    void closed();
  }

  /** Called when a request's headers arrive; {@code end} is true if no body follows. */
  StreamHandler open(
      Http2ServerConnection connection, Http2Stream stream, Http2Headers headers, boolean end);
}
