package kontiki.pki.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Accepts frame connections, only from peers with a certificate from a trusted CA. Up to {@link
 * #MAX_THREADS} connections each get their own thread, so that blocking on one does not stall the
 * others. Thread-safe.
 */
public final class FrameServer implements AutoCloseable {
  static final int MAX_THREADS = 8;

  private static final int BACKLOG = 128;

  private final EventLoopGroup loop;
  private final ChannelGroup connections;
  private final List<Channel> listeners;

  private FrameServer(EventLoopGroup loop, ChannelGroup connections, List<Channel> listeners) {
    this.loop = loop;
    this.connections = connections;
    this.listeners = listeners;
  }

  /**
   * Starts the server.
   *
   * @param name the thread name prefix
   * @param addresses port 0 selects a free port
   * @param maxFrameBytes a peer that sends a larger frame is disconnected
   * @throws BindException if an address cannot be bound; the message says why
   */
  public static FrameServer start(
      String name,
      List<InetSocketAddress> addresses,
      TlsIdentity identity,
      int maxFrameBytes,
      FrameHandler handler)
      throws BindException {
    ReloadingSslContext tls =
        ReloadingSslContext.forServer(
            identity, ClientAuth.REQUIRE, List.of(FrameConnection.PROTOCOL));
    EventLoopGroup loop = EventLoops.newGroup(name, MAX_THREADS);
    ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    ChannelInitializer<Channel> initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            connections.add(channel);
            SslHandler sslHandler = tls.currentContext().newHandler(channel.alloc());
            sslHandler.setHandshakeTimeoutMillis(TransportLimits.DEFAULT.handshake().toMillis());
            channel.pipeline().addLast(new LingeringClose());
            var _ = FrameConnection.attach(channel, sslHandler, maxFrameBytes, handler);
          }
        };
    ServerBootstrap server =
        new ServerBootstrap()
            .group(loop)
            .channel(EventLoops.serverChannel())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(initializer);
    List<Channel> listeners = new ArrayList<>();
    for (InetSocketAddress address : addresses) {
      ChannelFuture bound = server.bind(address).awaitUninterruptibly();
      if (!bound.isSuccess()) {
        EventLoops.shutdown(loop);
        Throwable cause = Objects.requireNonNull(bound.cause());
        BindException failure = new BindException(cause.getMessage());
        failure.initCause(cause);
        throw failure;
      }
      listeners.add(bound.channel());
    }
    return new FrameServer(loop, connections, listeners);
  }

  /** Returns the first listen address, with its actual port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listeners.getFirst().localAddress();
  }

  @Override
  public void close() {
    listeners.forEach(listener -> listener.close().awaitUninterruptibly());
    connections.close().awaitUninterruptibly();
    EventLoops.shutdown(loop);
  }
}
