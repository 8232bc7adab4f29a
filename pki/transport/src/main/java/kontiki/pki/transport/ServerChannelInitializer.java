package kontiki.pki.transport;

import com.google.common.base.Throwables;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.AttributeKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import kontiki.pki.transport.internal.grpc.GrpcMethods;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import kontiki.pki.transport.internal.http.PlainHttpDetector;
import kontiki.pki.transport.internal.netty.SocketAddresses;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up an accepted connection: the connection limit, lingering close, plain-HTTP detection, TLS,
 * and then HTTP/2 or HTTP/1.1 as negotiated by ALPN. On a plaintext port, the first bytes select
 * the protocol. Shared by all connections of a server; thread-safe.
 */
final class ServerChannelInitializer extends ChannelInitializer<Channel> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerChannelInitializer.class);

  /** Set on connections to plaintext ports. */
  static final AttributeKey<Boolean> PLAIN = AttributeKey.valueOf("kontiki-plain");

  /** Set on connections to ports that accept both plaintext and TLS. */
  static final AttributeKey<Boolean> TLS_OR_PLAIN = AttributeKey.valueOf("kontiki-tls-or-plain");

  private final @Nullable ReloadingSslContext tls;
  private final TransportLimits limits;
  private final @Nullable HttpHandler http;
  private final @Nullable GrpcMethods grpc;
  private final AtomicInteger openConnections = new AtomicInteger();
  private final Set<Channel> channels = ConcurrentHashMap.newKeySet();

  /**
   * @param tls null if all ports are plaintext
   */
  ServerChannelInitializer(
      @Nullable ReloadingSslContext tls,
      TransportLimits limits,
      @Nullable HttpHandler http,
      @Nullable GrpcMethods grpc) {
    this.tls = tls;
    this.limits = limits;
    this.http = http;
    this.grpc = grpc;
  }

  /** Returns the open connections. */
  Set<Channel> channels() {
    return channels;
  }

  @Override
  protected void initChannel(Channel channel) {
    var _ =
        channel
            .closeFuture()
            .addListener(closed -> {
              channels.remove(channel);
              openConnections.decrementAndGet();
            });
    channels.add(channel);
    if (openConnections.incrementAndGet() > limits.connections()) {
      LOG.warn(
          "refused a connection, too many are open: remote={} limit={}",
          channel.remoteAddress(),
          limits.connections());
      var closing = channel.close();
      assert closing != null;
      return;
    }
    ChannelPipeline pipeline = channel.pipeline().addLast(new LingeringClose());
    if (channel.hasAttr(TLS_OR_PLAIN)) {
      pipeline.addLast(new TlsDetector(), new PlainProtocol(this::install, limits.handshake()));
    } else if (channel.hasAttr(PLAIN)) {
      pipeline.addLast(new PlainProtocol(this::install, limits.handshake()));
    } else {
      pipeline.addLast(new PlainHttpDetector());
      addTls(channel);
    }
  }

  private void addTls(Channel channel) {
    Objects.requireNonNull(tls, "no identity")
        .peers()
        .watch(channel, () -> refuseNewRequests(channel));
    SslHandler sslHandler = tls.currentContext().newHandler(channel.alloc());
    sslHandler.setHandshakeTimeoutMillis(limits.handshake().toMillis());
    channel.pipeline().addLast(sslHandler, new AlpnHandler(sslHandler));
  }

  /** Lets the requests in progress continue for any length of time. Called on the event loop. */
  private static void refuseNewRequests(Channel channel) {
    Http1Connection http1 = channel.pipeline().get(Http1Connection.class);
    if (http1 != null) {
      http1.refuseNewRequests();
    }
    Http2ServerConnection http2 = channel.pipeline().get(Http2ServerConnection.class);
    if (http2 != null) {
      http2.refuseNewStreams();
    }
  }

  /**
   * Adds the handlers for the selected protocol.
   *
   * @param session null on a plaintext port
   */
  private void install(ChannelHandlerContext ctx, boolean http2, @Nullable SSLSession session) {
    List<X509Certificate> chain = session == null ? List.of() : certificates(session);
    HttpExchange.Peer peer =
        new HttpExchange.Peer(
            SocketAddresses.toInetAddress(ctx.channel().remoteAddress()),
            SocketAddresses.toInetAddress(ctx.channel().localAddress()),
            chain,
            session != null);
    DeadPeerDetection.enableForClient(ctx.channel(), chain);
    if (http2) {
      ctx.pipeline()
          .addLast(
              idle(limits.pingInterval().toMillis(), 0),
              Http2ServerConnection.create(
                  new Http2StreamRouter(http, grpc, limits, peer), limits));
    } else if (http != null) {
      HttpDecoderConfig sizes =
          new HttpDecoderConfig()
              .setMaxInitialLineLength(limits.headerBytes())
              .setMaxHeaderSize(limits.headerBytes());
      Http1Connection connection = new Http1Connection(http, peer, limits);
      ctx.pipeline()
          .addLast(
              connection.new HeaderTimeoutStarter(),
              new HttpServerCodec(sizes),
              idle(0, limits.idle().toMillis()),
              connection);
    } else {
      LOG.debug("refused HTTP/1.1, only gRPC is served here: remote={}", peer.remote());
      var _ = ctx.close();
    }
  }

  /** Replaces the plaintext handler if the first byte starts a TLS handshake. */
  private final class TlsDetector extends ByteToMessageDecoder {
    private static final byte HANDSHAKE_RECORD = 22;

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
        ctx.pipeline().remove(PlainProtocol.class);
        addTls(ctx.channel());
      }
      ctx.pipeline().remove(this);
    }
  }

  /** Installs the protocol that ALPN selected. */
  private final class AlpnHandler extends ApplicationProtocolNegotiationHandler {
    private final SslHandler sslHandler;

    AlpnHandler(SslHandler sslHandler) {
      super(ApplicationProtocolNames.HTTP_1_1);
      this.sslHandler = sslHandler;
    }

    @Override
    protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
      boolean http2 = protocol.equals(ApplicationProtocolNames.HTTP_2);
      install(ctx, http2, sslHandler.engine().getSession());
    }

    @Override
    protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {
      Throwable root = Throwables.getRootCause(cause);
      if (root instanceof RuntimeException) {
        LOG.error("cannot serve a connection: remote={}", ctx.channel().remoteAddress(), cause);
      } else {
        LOG.info(
            "TLS handshake failed: remote={} reason=\"{}\"",
            ctx.channel().remoteAddress(),
            root.getMessage());
      }
      var _ = ctx.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      handshakeFailure(ctx, cause);
    }
  }

  private static IdleStateHandler idle(long readMillis, long allMillis) {
    return new IdleStateHandler(readMillis, 0, allMillis, TimeUnit.MILLISECONDS);
  }

  /** Returns the peer's chain; empty if it has none. */
  static List<X509Certificate> certificates(SSLSession session) {
    try {
      List<X509Certificate> chain = new ArrayList<>();
      for (Certificate certificate : session.getPeerCertificates()) {
        if (certificate instanceof X509Certificate x509) {
          chain.add(x509);
        }
      }
      return List.copyOf(chain);
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }
}
