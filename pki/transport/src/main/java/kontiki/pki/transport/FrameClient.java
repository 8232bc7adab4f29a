package kontiki.pki.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.pki.transport.internal.netty.SocketAddresses;

/**
 * Opens {@link FrameConnection}s, which all share one dedicated thread. A connection opened after
 * the identity's files change uses the new files. Thread-safe.
 */
public final class FrameClient implements AutoCloseable {
  private final EventLoopGroup loop;
  private final ReloadingSslContext tls;
  private final int maxFrameBytes;
  private final Duration connectTimeout;
  private final Duration handshakeTimeout;

  /**
   * @param name the thread name
   * @param maxFrameBytes a peer that sends a larger frame is disconnected
   * @param connectTimeout the timeout for the TCP connection
   * @param handshakeTimeout the timeout for the TLS handshake
   */
  public FrameClient(
      String name,
      TlsIdentity identity,
      int maxFrameBytes,
      Duration connectTimeout,
      Duration handshakeTimeout) {
    this.loop = EventLoops.newGroup(name, 1);
    this.tls = ReloadingSslContext.forClient(identity, List.of(FrameConnection.PROTOCOL));
    this.maxFrameBytes = maxFrameBytes;
    this.connectTimeout = connectTimeout;
    this.handshakeTimeout = handshakeTimeout;
  }

  /**
   * Connects to a peer. The future completes after the mutual TLS handshake, or exceptionally if
   * that fails.
   *
   * @param host verified against the peer's certificate
   */
  public CompletableFuture<FrameConnection> connect(String host, int port, FrameHandler handler) {
    return connect(host, port, () -> new InetSocketAddress(host, port), handler);
  }

  /**
   * Connects to a peer on a Unix socket.
   *
   * @param host verified against the peer's certificate
   */
  public CompletableFuture<FrameConnection> connect(
      UnixDomainSocketAddress socket, String host, FrameHandler handler) {
    return connect(host, 0, () -> socket, handler);
  }

  private CompletableFuture<FrameConnection> connect(
      String host, int port, Supplier<SocketAddress> resolver, FrameHandler handler) {
    CompletableFuture<FrameConnection> opened = new CompletableFuture<>();
    ChannelInitializer<Channel> initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            tls.peers().watch(channel, () -> {});
            SslHandler sslHandler = tls.currentContext().newHandler(channel.alloc(), host, port);
            sslHandler.setHandshakeTimeoutMillis(handshakeTimeout.toMillis());
            var _ =
                FrameConnection.attach(channel, sslHandler, maxFrameBytes, handler)
                    .opened()
                    .whenComplete((connection, failure) -> {
                      if (failure == null) {
                        opened.complete(connection);
                      } else {
                        opened.completeExceptionally(failure);
                      }
                    });
          }
        };
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop)
            .option(
                ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectTimeout.toMillis()))
            .handler(initializer);
    // Resolve off the event loop, so that DNS does not block the other connections.
    var _ =
        CompletableFuture.supplyAsync(resolver, Thread::startVirtualThread)
            .thenAcceptAsync(
                address -> {
                  if (SocketAddresses.isUnixSocket(address)) {
                    bootstrap.channel(EventLoops.unixClientChannel());
                  } else {
                    bootstrap
                        .channel(EventLoops.clientChannel())
                        .option(ChannelOption.TCP_NODELAY, true);
                  }
                  var _ =
                      bootstrap
                          .connect(SocketAddresses.toNetty(address))
                          .addListener(done -> {
                            if (!done.isSuccess()) {
                              opened.completeExceptionally(done.cause());
                            }
                          });
                },
                loop)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                opened.completeExceptionally(failure);
              }
            });
    return opened;
  }

  /** Runs a task on the connections' thread. */
  public void execute(Runnable task) {
    loop.execute(task);
  }

  /** Runs a task on the connections' thread after a delay. */
  public void later(Duration delay, Runnable task) {
    var _ = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a task periodically on the connections' thread until the client is closed. */
  public void every(Duration interval, Runnable task) {
    var _ =
        loop.scheduleWithFixedDelay(
            task, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Closes all connections. */
  @Override
  public void close() {
    EventLoops.shutdown(loop);
  }
}
