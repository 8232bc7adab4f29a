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

  private static final List<String> ECHOED =
      List.of(
          "host",
          "authorization",
          "cookie",
          "proxy",
          "x-extra",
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

  private final class Handler extends SimpleChannelInboundHandler<HttpObject> {
    private HttpRequest request;
    private int bodyBytes;

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
      if (message instanceof HttpRequest head) {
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
