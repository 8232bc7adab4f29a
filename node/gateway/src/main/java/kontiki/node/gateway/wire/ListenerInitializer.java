package kontiki.node.gateway.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.TlsHandshakeInfo;
import kontiki.pki.transport.Http2StreamIdCheck;
import kontiki.pki.transport.LingeringClose;
import kontiki.pki.transport.PlainProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up an accepted connection: the connection limit, TLS with the certificate for the SNI name,
 * then HTTP/2 or HTTP/1.1. Shared by all connections of a listener; thread-safe.
 */
final class ListenerInitializer extends ChannelInitializer<Channel> {
  /** The limit on the unread bytes of one request. */
  private static final int STREAM_WINDOW_BYTES = 256 << 10;

  /** The limit on the unread bytes of all requests of a connection. */
  private static final int CONNECTION_WINDOW_BYTES = 1 << 20;

  private static final int CLIENT_HELLO_BYTES = 16 << 10;
  private static final long HANDSHAKE_TIMEOUT_MILLIS = 10_000;
  private static final Logger LOG = LoggerFactory.getLogger(ListenerInitializer.class);

  private final GatewayContext gateway;
  private final GatewayServer.DynamicConfig sources;
  private final boolean secure;
  private final Set<Channel> channels;

  /**
   * @param secure whether the port uses TLS
   * @param channels the open connections, shared with the ports that count towards the same limit
   */
  ListenerInitializer(
      GatewayContext gateway,
      GatewayServer.DynamicConfig sources,
      boolean secure,
      Set<Channel> channels) {
    this.gateway = gateway;
    this.sources = sources;
    this.secure = secure;
    this.channels = channels;
  }

  @Override
  protected void initChannel(Channel channel) {
    if (channels.size() >= gateway.limits().maxConnections()) {
      LOG.warn("refused a connection, {} are open", gateway.limits().maxConnections());
      var _ = channel.close();
      return;
    }
    channels.add(channel);
    var _ = channel.closeFuture().addListener(closed -> channels.remove(channel));
    ChannelPipeline pipeline =
        channel
            .pipeline()
            .addLast(
                new LingeringClose(),
                new FlushConsolidationHandler(
                    FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true),
                new IdleTimeoutHandler(gateway.limits().idleTimeout().toMillis()));
    if (sources.proxyProtocolSenders().test(ProxyProtocolHandler.clientAddress(channel))) {
      ProxyProtocolHandler.addTo(channel);
    }
    if (secure) {
      SniHandler sni =
          new SniHandler(
              sources.certificates().get(), CLIENT_HELLO_BYTES, HANDSHAKE_TIMEOUT_MILLIS);
      pipeline.addLast(sni, new AlpnHandler(sni));
    } else {
      pipeline.addLast(
          new PlainProtocol(
              (ctx, http2, session) -> install(ctx, http2, TlsHandshakeInfo.NONE),
              gateway.limits().headerTimeout()));
    }
  }

  private void install(ChannelHandlerContext ctx, boolean http2, TlsHandshakeInfo handshake) {
    Supplier<IngressRequestRouter> routers = () -> sources.routers().get().forHandshake(handshake);
    InetAddress address = ProxyProtocolHandler.clientAddress(ctx.channel());
    ClientConnectionInfo client =
        new ClientConnectionInfo(address, sources.trustedProxies(), secure, http2);
    if (http2) {
      ctx.pipeline()
          .addLast(
              Http2FrameCodecBuilder.forServer()
                  .initialSettings(
                      Http2Settings.defaultSettings()
                          .maxConcurrentStreams(gateway.limits().maxStreams())
                          .maxHeaderListSize(gateway.limits().maxHeaderBytes())
                          .initialWindowSize(STREAM_WINDOW_BYTES))
                  .validateRequiredPseudoHeaders(true)
                  .frameLogger(Http2StreamIdCheck.INSTANCE)
                  .gracefulShutdownTimeoutMillis(gateway.limits().drainTimeout().toMillis())
                  .build(),
              new Http2MultiplexHandler(new StreamInitializer(client, routers)),
              new Http2ErrorHandler());
      int increment = CONNECTION_WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE;
      var _ = ctx.channel().writeAndFlush(new DefaultHttp2WindowUpdateFrame(increment));
    } else {
      ctx.channel().config().setAutoRead(false);
      HttpDecoderConfig sizes =
          new HttpDecoderConfig()
              .setMaxInitialLineLength(gateway.limits().maxHeaderBytes())
              .setMaxHeaderSize(gateway.limits().maxHeaderBytes());
      ctx.pipeline()
          .addLast(
              new HttpServerCodec(sizes),
              new ReadFlowControlHandler(),
              new FrontendHandler(gateway, client, routers));
    }
  }

  /** Sets up one HTTP/2 stream. */
  private final class StreamInitializer extends ChannelInitializer<Channel> {
    private final ClientConnectionInfo client;
    private final Supplier<IngressRequestRouter> routers;

    StreamInitializer(ClientConnectionInfo client, Supplier<IngressRequestRouter> routers) {
      this.routers = routers;
      this.client = client;
    }

    @Override
    protected void initChannel(Channel stream) {
      stream.config().setAutoRead(false);
      stream
          .pipeline()
          .addLast(
              new Http2StreamFrameToHttpObjectCodec(true),
              new ReadFlowControlHandler(),
              new FrontendHandler(gateway, client, routers));
    }
  }

  /** Installs the protocol that ALPN negotiated. */
  private final class AlpnHandler extends ApplicationProtocolNegotiationHandler {
    private final SniHandler sni;

    AlpnHandler(SniHandler sni) {
      super(ApplicationProtocolNames.HTTP_1_1);
      this.sni = sni;
    }

    @Override
    protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
      install(
          ctx,
          protocol.equals(ApplicationProtocolNames.HTTP_2),
          new TlsHandshakeInfo(
              Objects.requireNonNullElse(sni.hostname(), ""),
              SniCertificateSelector.clientCas(sni.sslContext())));
    }

    @Override
    protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {
      LOG.debug(
          "TLS handshake failed client={} cause={}",
          ctx.channel().remoteAddress(),
          cause.toString());
      var _ = ctx.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      handshakeFailure(ctx, cause);
    }
  }

  /** Handles the errors of an HTTP/2 connection, which Netty would log as warnings. */
  private static final class Http2ErrorHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      LOG.debug(
          "connection failed client={} cause={}", ctx.channel().remoteAddress(), cause.toString());
      // The codec responds to a protocol error itself.
      if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
        var _ = ctx.close();
      }
    }
  }

  /** Closes an idle connection. */
  private static final class IdleTimeoutHandler extends IdleStateHandler {
    IdleTimeoutHandler(long millis) {
      super(0, 0, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    protected void channelIdle(ChannelHandlerContext ctx, IdleStateEvent event) {
      WebSocketCloseHandler.sendClose(ctx.channel());
      var _ = ctx.close();
    }
  }
}
