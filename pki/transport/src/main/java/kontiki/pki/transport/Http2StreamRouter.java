package kontiki.pki.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.internal.StatsTraceContext;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSession;
import kontiki.pki.transport.internal.grpc.GrpcCallExecutor;
import kontiki.pki.transport.internal.grpc.GrpcHeaders;
import kontiki.pki.transport.internal.grpc.GrpcServerAdapter;
import kontiki.pki.transport.internal.grpc.GrpcServerStream;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import kontiki.pki.transport.internal.http.Http2StreamAcceptor;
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
  private final @Nullable GrpcServerAdapter grpc;
  private final TransportLimits limits;
  private final HttpExchange.Peer peer;
  private final @Nullable SSLSession session;
  private GrpcServerAdapter.@Nullable Transport transport;

  Http2StreamRouter(
      @Nullable HttpHandler http,
      @Nullable GrpcServerAdapter grpc,
      TransportLimits limits,
      HttpExchange.Peer peer,
      @Nullable SSLSession session) {
    this.http = http;
    this.grpc = grpc;
    this.limits = limits;
    this.peer = peer;
    this.session = session;
  }

  @Override
  public StreamHandler open(
      Http2ServerConnection connection, Http2Stream stream, Http2Headers headers, boolean end) {
    GrpcServerAdapter service = grpc;
    if (service != null && GrpcHeaders.isGrpc(headers)) {
      return "POST".contentEquals(headers.method())
          ? startGrpcCall(service, connection, stream, headers, end)
          : reject(connection, stream, "405");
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

  private StreamHandler startGrpcCall(
      GrpcServerAdapter service,
      Http2ServerConnection connection,
      Http2Stream stream,
      Http2Headers headers,
      boolean end) {
    CharSequence path = headers.path();
    if (path == null || path.isEmpty() || path.charAt(0) != '/') {
      return reject(connection, stream, "404");
    }
    GrpcServerAdapter.Transport registered = transport;
    if (registered == null) {
      registered = service.registerConnection(connection.context().channel(), attributes());
      transport = registered;
    }
    String method = path.subSequence(1, path.length()).toString();
    Metadata metadata = GrpcHeaders.metadata(headers);
    StatsTraceContext statistics =
        StatsTraceContext.newServerContext(service.streamTracers(), method, metadata);
    CharSequence authority = headers.authority();
    GrpcCallExecutor executor = service.executor();
    boolean inline = executor.runsInline(method);
    GrpcServerStream call =
        new GrpcServerStream(
            connection,
            stream,
            registered,
            statistics,
            limits.grpcMessageBytes(),
            authority == null ? "" : authority.toString(),
            event -> executor.dispatch(inline, event));
    call.begin(registered.listener(), method, metadata);
    if (end) {
      call.inbound().end();
    }
    return call.inbound();
  }

  private Attributes attributes() {
    Attributes.Builder attributes =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, peer.remote())
            .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, peer.local())
            .set(GrpcPeer.ATTRIBUTE, new GrpcPeer(peer.remote(), peer.certificates()));
    if (session != null) {
      attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
    }
    return attributes.build();
  }

  private static StreamHandler reject(
      Http2ServerConnection connection, Http2Stream stream, String status) {
    Http2Headers head = new DefaultHttp2Headers(false).status(status);
    connection.queue().add(() -> connection.writeLastHeaders(stream, head, () -> {}));
    return new RejectedStream(connection, stream);
  }

  /** Discards the data that the client still sends on a rejected stream. */
  private record RejectedStream(Http2ServerConnection connection, Http2Stream stream)
      implements StreamHandler {
    @Override
    public void data(ByteBuf data, boolean end) {
      connection.consume(stream, data.readableBytes());
    }

    @Override
    public void end() {}

    @Override
    public void closed() {}
  }
}
