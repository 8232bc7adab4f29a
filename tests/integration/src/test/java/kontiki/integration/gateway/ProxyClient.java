package kontiki.integration.gateway;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import kontiki.pki.transport.EventLoops;

/**
 * Sends requests to a proxy on loopback exactly as they are written, even with a malformed path:
 * HTTP/1.1 without TLS, and HTTP/2 with TLS. Not thread-safe.
 */
final class ProxyClient implements AutoCloseable {
  private static final String COMPARED =
      "got-.*|location|set-cookie|www-authenticate|x-added|access-control-allow-(origin|credentials)";

  /** Marks the responses in which nginx enforces a rate limit. */
  static final String LIMITED = "x-limited";

  /** Each proxy has its own format for the value, which is therefore not compared. */
  private static final Pattern AFFINITY_COOKIE = Pattern.compile("(INGRESSCOOKIE|route)=[^;]*");

  /**
   * @param returnsCookie whether it also has the affinity cookie that the previous response set
   */
  record Request(
      boolean isHttp2,
      String method,
      String target,
      Map<String, String> headers,
      int bodyBytes,
      boolean returnsCookie) {
    String path() {
      return target.split("\\?", 2)[0];
    }
  }

  /** The status is 0 if no complete response arrived. */
  record Response(int status, Map<String, String> headers, boolean isLimited) {
    boolean isSameAs(Response other) {
      return status == other.status && headers.equals(other.headers);
    }

    boolean isFromPod() {
      return headers.containsKey("got-service");
    }
  }

  private final int plainPort;
  private final int securePort;
  private final SslContext tls;
  private Channel http2;
  private volatile String affinityCookie;

  ProxyClient(int plainPort, int securePort) throws SSLException {
    this.plainPort = plainPort;
    this.securePort = securePort;
    tls =
        SslContextBuilder.forClient()
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .applicationProtocolConfig(
                new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    "h2"))
            .build();
  }

  Response send(Request request) {
    Channel channel = request.isHttp2 ? openStream() : connect(plainPort, new HttpClientCodec());
    CompletableFuture<Response> response = new CompletableFuture<>();
    channel.pipeline().addLast(new HttpObjectAggregator(1 << 16), new Receiver(response));
    FullHttpRequest message =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.valueOf(request.method),
            request.target,
            Unpooled.wrappedBuffer(new byte[request.bodyBytes]));
    request.headers.forEach(message.headers()::add);
    if (request.returnsCookie && affinityCookie != null) {
      String others = message.headers().get("cookie");
      message.headers().set("cookie", (others == null ? "" : others + "; ") + affinityCookie);
    }
    affinityCookie = null;
    if (request.bodyBytes > 0) {
      message.headers().add("content-length", request.bodyBytes);
    }
    var _ = channel.writeAndFlush(message);
    try {
      return response.orTimeout(1, TimeUnit.MINUTES).join();
    } finally {
      channel.close().syncUninterruptibly();
    }
  }

  private Channel openStream() {
    if (http2 == null) {
      http2 =
          connect(
              securePort,
              tls.newHandler(UnpooledByteBufAllocator.DEFAULT),
              Http2FrameCodecBuilder.forClient().build(),
              new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
      http2.pipeline().get(SslHandler.class).handshakeFuture().syncUninterruptibly();
    }
    return new Http2StreamChannelBootstrap(http2)
        .handler(new Http2StreamFrameToHttpObjectCodec(false))
        .open()
        .syncUninterruptibly()
        .getNow();
  }

  private static Channel connect(int port, ChannelHandler... handlers) {
    return new Bootstrap()
        .group(EventLoops.group())
        .channel(EventLoops.clientChannel())
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                channel.pipeline().addLast(handlers);
              }
            })
        .connect(InetAddress.getLoopbackAddress(), port)
        .syncUninterruptibly()
        .channel();
  }

  private final class Receiver extends SimpleChannelInboundHandler<FullHttpResponse> {
    private final CompletableFuture<Response> result;

    Receiver(CompletableFuture<Response> result) {
      this.result = result;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpResponse response) {
      Map<String, String> headers = new TreeMap<>();
      for (Map.Entry<String, String> header : response.headers()) {
        String name = header.getKey().toLowerCase(Locale.ROOT);
        Matcher cookie = AFFINITY_COOKIE.matcher(header.getValue());
        String value = cookie.replaceAll("$1=");
        if (name.equals("set-cookie") && cookie.reset().lookingAt()) {
          affinityCookie = cookie.group();
          headers.put("affinity-cookie", new TreeSet<>(List.of(value.split("; "))).toString());
        } else if (name.matches(COMPARED)) {
          headers.merge(name, value, (first, second) -> first + " | " + second);
        }
      }
      result.complete(
          new Response(response.status().code(), headers, response.headers().contains(LIMITED)));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      result.complete(new Response(0, Map.of(), false));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      result.complete(new Response(0, Map.of("failure", cause.toString()), false));
    }
  }

  /** Closes the HTTP/2 connection. The next request opens another. */
  void disconnect() {
    if (http2 != null) {
      http2.close().syncUninterruptibly();
      http2 = null;
    }
  }

  @Override
  public void close() {
    disconnect();
  }
}
