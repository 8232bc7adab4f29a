package kontiki.node.gateway.wire;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.pki.transport.EventLoops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's HTTP and HTTPS server. Its clients are external, have no cluster certificates and
 * may use plain HTTP, so it does not use the server that the other components share
 * (docs/decisions/0018-gateway.md). Thread-safe.
 */
public final class GatewayServer implements AutoCloseable {
  private static final int BACKLOG = 1024;
  private static final Logger LOG = LoggerFactory.getLogger(GatewayServer.class);

  /**
   * The configuration that is looked up for each request and handshake, so that it can change at
   * any time.
   *
   * @param trustedProxies the addresses whose forwarding headers are trusted
   */
  public record DynamicConfig(
      Supplier<IngressRequestRouter> routers,
      Supplier<SniCertificateSelector> certificates,
      Predicate<InetAddress> trustedProxies) {}

  private final GatewayContext gateway;
  private final Set<Channel> plain = ConcurrentHashMap.newKeySet();
  private final Set<Channel> secure = ConcurrentHashMap.newKeySet();
  private final List<Channel> listeners = new CopyOnWriteArrayList<>();

  private GatewayServer(GatewayLimits limits, PrometheusRegistry registry) {
    GatewayMetrics metrics = new GatewayMetrics(registry);
    gateway = new GatewayContext(limits, metrics);
    metrics.registerConnectionGauge(plain::size, secure::size);
  }

  /**
   * Binds all addresses, or none on failure; port 0 picks a free port.
   *
   * @param registry where metrics are registered
   * @throws IOException if an address cannot be bound; the message says which and why
   */
  public static GatewayServer start(
      List<InetSocketAddress> plain,
      List<InetSocketAddress> secure,
      DynamicConfig sources,
      GatewayLimits limits,
      PrometheusRegistry registry)
      throws IOException {
    GatewayServer server = new GatewayServer(limits, registry);
    try {
      for (InetSocketAddress address : plain) {
        server.listen(address, false, sources);
      }
      for (InetSocketAddress address : secure) {
        server.listen(address, true, sources);
      }
    } catch (IOException e) {
      server.close();
      throw e;
    }
    return server;
  }

  /** Binds one more address and returns it with its actual port; port 0 picks a free one. */
  public InetSocketAddress listen(
      InetSocketAddress address, boolean isSecure, DynamicConfig sources) throws IOException {
    ListenerInitializer initializer =
        new ListenerInitializer(gateway, sources, isSecure, isSecure ? secure : plain);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(EventLoops.group())
            .channel(EventLoops.serverChannel())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(initializer)
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      Throwable cause = Objects.requireNonNull(bound.cause());
      throw new IOException("cannot listen on " + address + ": " + cause.getMessage(), cause);
    }
    LOG.info("listening address={}", bound.channel().localAddress());
    listeners.add(bound.channel());
    return (InetSocketAddress) bound.channel().localAddress();
  }

  /** Stops accepting connections on an address that {@link #listen} returned. */
  public void stopListening(InetSocketAddress address) {
    for (Channel listener : listeners) {
      if (address.equals(listener.localAddress())) {
        listeners.remove(listener);
        listener.close().syncUninterruptibly();
      }
    }
  }

  /** Returns the bound addresses with their actual ports, in the order given, plain HTTP first. */
  public List<InetSocketAddress> addresses() {
    return listeners.stream()
        .map(Channel::localAddress)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /**
   * Stops accepting connections, waits for requests in flight, and closes the rest after the drain
   * timeout.
   */
  @Override
  public void close() {
    listeners.forEach(listener -> listener.close().syncUninterruptibly());
    List<Channel> open = Stream.of(plain, secure).flatMap(Set::stream).toList();
    open.forEach(GatewayServer::drain);
    long deadline = System.nanoTime() + gateway.limits().drainTimeout().toNanos();
    for (Channel channel : open) {
      long remainingNanos = deadline - System.nanoTime();
      if (!channel.closeFuture().awaitUninterruptibly(remainingNanos, TimeUnit.NANOSECONDS)) {
        channel.eventLoop().execute(() -> channel.unsafe().closeForcibly());
      }
    }
    gateway.close();
  }

  private static void drain(Channel channel) {
    channel
        .eventLoop()
        .execute(() -> {
          if (channel.pipeline().get(FrontendHandler.class) != null) {
            channel.pipeline().fireUserEventTriggered(FrontendHandler.Drain.NOW);
          } else {
            // An HTTP/2 codec first sends GOAWAY and waits for its streams.
            var _ = channel.close();
          }
        });
  }
}
