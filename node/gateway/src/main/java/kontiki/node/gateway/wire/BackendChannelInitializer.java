package kontiki.node.gateway.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.util.Optional;
import kontiki.node.gateway.route.BackendTls;

/** Sets up a connection to a backend: TLS if configured, then HTTP/1.1 or HTTP/2. */
final class BackendChannelInitializer extends ChannelInitializer<Channel> {
  private static final int WINDOW_BYTES = 1 << 20;

  private final BackendSslContextCache contexts;
  private final Optional<BackendTls> tls;
  private final int port;
  private final boolean http2;

  BackendChannelInitializer(
      BackendSslContextCache contexts, Optional<BackendTls> tls, int port, boolean http2) {
    this.contexts = contexts;
    this.tls = tls;
    this.port = port;
    this.http2 = http2;
  }

  @Override
  protected void initChannel(Channel channel) {
    var pipeline = channel.pipeline();
    pipeline.addLast(
        new FlushConsolidationHandler(
            FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
    tls.ifPresent(settings ->
        pipeline.addLast(
            contexts.get(settings, http2).newHandler(channel.alloc(), settings.host(), port)));
    if (http2) {
      Http2Settings settings =
          Http2Settings.defaultSettings()
              .pushEnabled(false)
              .initialWindowSize(WINDOW_BYTES)
              .maxHeaderListSize(BackendHttpResponseDecoder.MAX_HEADER_BYTES);
      pipeline.addLast(
          Http2FrameCodecBuilder.forClient().initialSettings(settings).build(),
          new Http2MultiplexHandler(new StreamInitializer()));
    } else {
      // A backend may respond and close before it has read the request. The failed write must not
      // close the connection before that response is read.
      channel.config().setAutoRead(false).setAutoClose(false);
      pipeline.addLast(
          new HttpRequestEncoder(),
          new BackendHttpResponseDecoder(),
          new ReadFlowControlHandler(),
          new BackendHandler());
    }
  }

  /** Sets up one stream of an HTTP/2 connection. */
  static final class StreamInitializer extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      channel.config().setAutoRead(false);
      channel
          .pipeline()
          .addLast(
              new Http2StreamFrameToHttpObjectCodec(false),
              new ReadFlowControlHandler(),
              new BackendHandler());
    }
  }
}
