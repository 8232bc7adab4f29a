package kontiki.integration.gateway;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import kontiki.pki.transport.EventLoops;

/** A backend on loopback that describes each request in response headers named {@code got-*}. */
final class EchoPod implements AutoCloseable {
  /** A request with this header gets 422 before its body is read. */
  static final String EARLY = "x-early";

  /** The pod of this Service is an authentication server, which checks the cookie session. */
  static final String AUTH = "auth";

  private static final List<String> ECHOED_BY_AUTH =
      List.of(
          "host",
          "authorization",
          "x-auth-request-redirect",
          "x-forwarded-for",
          "x-forwarded-host",
          "x-forwarded-proto",
          "x-original-method",
          "x-original-uri",
          "x-original-url",
          "x-real-ip",
          "x-scheme",
          "x-sent-from");
  private static final List<String> ECHOED =
      List.of(
          "host",
          "authorization",
          "cookie",
          "proxy",
          "x-extra",
          "x-user",
          "x-real-ip",
          "x-forwarded-for",
          "x-forwarded-host",
          "x-forwarded-prefix",
          "x-forwarded-proto");

  private final String name;
  private final Channel listener;

  EchoPod(String name) {
    this.name = name;
    listener =
        new ServerBootstrap()
            .group(EventLoops.group())
            .channel(EventLoops.serverChannel())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(new HttpServerCodec(), new Handler());
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /** Describes the request in X-User, which a proxy passes on to the backend. */
  private static FullHttpResponse authenticate(HttpRequest request) {
    String cookie = request.headers().get("cookie", "");
    int status =
        cookie.contains("=valid")
            ? 200
            : cookie.contains("=banned") ? 403 : cookie.contains("=moved") ? 302 : 401;
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
    response
        .headers()
        .add("content-length", 0)
        .add("set-cookie", "auth=" + status)
        .add("www-authenticate", "Bearer");
    // Without this header in the response, the client's own must not reach the backend either.
    if (!cookie.contains("one=1")) {
      response
          .headers()
          .add(
              "x-user",
              "%s %s %s"
                  .formatted(
                      request.method(),
                      request.uri(),
                      ECHOED_BY_AUTH.stream().map(request.headers()::getAll).toList()));
    }
    return response;
  }

  private final class Handler extends SimpleChannelInboundHandler<HttpObject> {
    private HttpRequest request;
    private int bodyBytes;

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
      if (name.endsWith(AUTH)) {
        if (message instanceof HttpRequest head) {
          var _ = ctx.writeAndFlush(authenticate(head));
        }
      } else if (message instanceof HttpRequest head) {
        request = head;
        bodyBytes = 0;
        if (head.headers().contains(EARLY)) {
          respond(ctx, HttpResponseStatus.UNPROCESSABLE_ENTITY);
        }
      } else if (message instanceof HttpContent part && !request.headers().contains(EARLY)) {
        bodyBytes += part.content().readableBytes();
        if (part instanceof LastHttpContent) {
          respond(ctx, HttpResponseStatus.OK);
        }
      }
    }

    private void respond(ChannelHandlerContext ctx, HttpResponseStatus status) {
      FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
      response
          .headers()
          .add("content-length", 0)
          .add("set-cookie", List.of("a=1; Path=/", "b=2"))
          .add("got-service", name)
          .add("got-request", request.method() + " " + request.uri())
          .add("got-bytes", bodyBytes);
      ECHOED.forEach(
          header -> response.headers().add("got-" + header, request.headers().getAll(header)));
      var _ = ctx.writeAndFlush(response);
    }

    /** A proxy may reset the connection after an early response. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      var _ = ctx.close();
    }
  }

  @Override
  public void close() {
    listener.close().syncUninterruptibly();
  }
}
