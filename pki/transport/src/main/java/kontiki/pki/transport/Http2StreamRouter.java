package kontiki.pki.transport;

import io.grpc.Attributes;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.pki.transport.internal.grpc.GrpcHeaders;
import kontiki.pki.transport.internal.grpc.GrpcMethods;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import kontiki.pki.transport.internal.http.Http2StreamAcceptor;
import kontiki.pki.transport.internal.http.RejectedStream;
import org.jspecify.annotations.Nullable;

/**
 * Routes the streams of one HTTP/2 connection by content type, to gRPC calls or HTTP exchanges.
 * Confined to the connection's event loop.
 */
final class Http2StreamRouter implements Http2StreamAcceptor {
  /**
   * A handler can outlive its stream, which the client may cancel at once. The limit on streams
   * alone would let one connection start any number of handlers.
   */
  private static final long HANDLERS_PER_STREAM = 2;

  /** The number of HTTP handlers that have not returned. Each decrements it on its own thread. */
  private final AtomicLong runningHandlers = new AtomicLong();

  private final @Nullable HttpHandler http;
  private final @Nullable GrpcMethods grpc;
  private final TransportLimits limits;
  private final HttpExchange.Peer peer;
  private final Attributes grpcPeer;

  Http2StreamRouter(
      @Nullable HttpHandler http,
      @Nullable GrpcMethods grpc,
      TransportLimits limits,
      HttpExchange.Peer peer) {
    this.http = http;
    this.grpc = grpc;
    this.limits = limits;
    this.peer = peer;
    grpcPeer =
        Attributes.newBuilder()
            .set(GrpcPeer.ATTRIBUTE, new GrpcPeer(peer.remote(), peer.certificates()))
            .build();
  }

  @Override
  public StreamHandler open(
      Http2ServerConnection connection, Http2Stream stream, Http2Headers headers, boolean end) {
    GrpcMethods methods = grpc;
    if (methods != null && GrpcHeaders.isGrpc(headers)) {
      if (!"POST".contentEquals(headers.method())) {
        return reject(connection, stream, "405");
      }
      StreamHandler call = methods.start(connection, stream, headers, grpcPeer);
      if (end) {
        call.end();
      }
      return call;
    }
    HttpHandler handler = http;
    if (handler == null) {
      return reject(connection, stream, "415");
    }
    if (runningHandlers.get() >= HANDLERS_PER_STREAM * limits.streamsPerConnection()) {
      connection.queue().add(() -> connection.reset(stream, Http2Error.REFUSED_STREAM));
      return new RejectedStream(connection, stream);
    }
    HttpHandler counted =
        exchange -> {
          try {
            handler.handle(exchange);
          } finally {
            runningHandlers.decrementAndGet();
          }
        };
    StreamHandler started = Http2Exchange.start(connection, stream, headers, end, peer, counted);
    runningHandlers.incrementAndGet();
    return started;
  }

  private static StreamHandler reject(
      Http2ServerConnection connection, Http2Stream stream, String status) {
    return RejectedStream.respond(
        connection, stream, new DefaultHttp2Headers(false).status(status));
  }
}
