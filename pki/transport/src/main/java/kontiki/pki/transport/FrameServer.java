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
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kontiki.pki.transport.internal.netty.SocketAddresses;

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
   * @param addresses IP addresses, where port 0 selects a free port, or Unix sockets, where an
   *     existing socket file is replaced
   * @param maxFrameBytes a peer that sends a larger frame is disconnected
   * @throws BindException if an address cannot be bound; the message says why
   */
  public static FrameServer start(
      String name,
      List<? extends SocketAddress> addresses,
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
            tls.peers().watch(channel, () -> {});
            SslHandler sslHandler = tls.currentContext().newHandler(channel.alloc());
            sslHandler.setHandshakeTimeoutMillis(TransportLimits.DEFAULT.handshake().toMillis());
            channel.pipeline().addLast(new LingeringClose());
            var _ = FrameConnection.attach(channel, sslHandler, maxFrameBytes, handler);
          }
        };
    List<Channel> listeners = new ArrayList<>();
    try {
      for (SocketAddress address : addresses) {
        listeners.add(bind(address, new ServerBootstrap().group(loop).childHandler(initializer)));
      }
    } catch (IOException cause) {
      EventLoops.shutdown(loop);
      BindException failure = new BindException(cause.getMessage());
      failure.initCause(cause);
      throw failure;
    }
    return new FrameServer(loop, connections, listeners);
  }

  private static Channel bind(SocketAddress address, ServerBootstrap server) throws IOException {
    if (address instanceof UnixDomainSocketAddress unix) {
      SocketAddresses.removeStaleSocket(unix.getPath());
      server.channel(EventLoops.unixServerChannel());
    } else {
      server
          .channel(EventLoops.serverChannel())
          .option(ChannelOption.SO_REUSEADDR, true)
          .childOption(ChannelOption.TCP_NODELAY, true);
    }
    ChannelFuture bound =
        server
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .bind(SocketAddresses.toNetty(address))
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      Throwable cause = Objects.requireNonNull(bound.cause());
      throw new IOException(cause.getMessage(), cause);
    }
    return bound.channel();
  }

  /** Returns the first listen address, with its actual port; loopback for a Unix socket. */
  public InetSocketAddress address() {
    return SocketAddresses.toInetAddress(listeners.getFirst().localAddress());
  }

  @Override
  public void close() {
    listeners.forEach(listener -> listener.close().awaitUninterruptibly());
    connections.close().awaitUninterruptibly();
    EventLoops.shutdown(loop);
  }
}
