package kontiki.node.gateway.wire;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.RoutingDecision;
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

  /** The time for the requests that arrived while the earlier ones were drained. */
  private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(GatewayServer.class);

  /**
   * The configuration that is looked up for each request and handshake, so that it can change at
   * any time.
   *
   * @param trustedProxies the addresses whose forwarding headers are trusted
   * @param proxyProtocolSenders the addresses whose connections start with a PROXY header
   */
  public record DynamicConfig(
      Supplier<IngressRequestRouter> routers,
      Supplier<SniCertificateSelector> certificates,
      Predicate<InetAddress> trustedProxies,
      Predicate<InetAddress> proxyProtocolSenders) {
    /** Creates the configuration of a port without the PROXY protocol. */
    public DynamicConfig(
        Supplier<IngressRequestRouter> routers,
        Supplier<SniCertificateSelector> certificates,
        Predicate<InetAddress> trustedProxies) {
      this(routers, certificates, trustedProxies, _ -> false);
    }
  }

  private final GatewayContext gateway;
  private final Set<Channel> plain = ConcurrentHashMap.newKeySet();
  private final Set<Channel> secure = ConcurrentHashMap.newKeySet();
  private final List<Channel> listeners = new CopyOnWriteArrayList<>();
  private final List<InetSocketAddress> healthChecks = new CopyOnWriteArrayList<>();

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

  /** Like {@link #listen}, for a plain HTTP port that responds with 200 until {@link #drain}. */
  public InetSocketAddress listenForHealthChecks(InetSocketAddress address, DynamicConfig shared)
      throws IOException {
    IngressRequestRouter healthy = (_, _, _) -> new RoutingDecision.Reject(200, "ok");
    InetSocketAddress bound =
        listen(address, false, new DynamicConfig(() -> healthy, shared.certificates(), _ -> false));
    healthChecks.add(bound);
    return bound;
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
   * Waits until the open connections have finished their requests, for at most the drain timeout.
   * New connections are still served, but not kept alive, and upgraded ones stay open. With a port
   * for health checks, it closes that and waits for the whole timeout, so that load balancers
   * notice.
   */
  public void drain() {
    gateway.startDraining();
    healthChecks.forEach(this::stopListening);
    List<Channel> open = connections().toList();
    open.forEach(ConnectionDrainer::drain);
    var _ =
        Poller.until(
            gateway.limits().drainTimeout(),
            () ->
                healthChecks.isEmpty()
                    && open.stream().allMatch(one -> !one.isOpen() || isTunnel(one)));
  }

  /** Stops accepting connections, and ends the remaining ones in order. Follows {@link #drain}. */
  public void finishConnections() {
    listeners.forEach(listener -> listener.close().syncUninterruptibly());
    connections().forEach(ConnectionDrainer::drain);
    var _ =
        Poller.until(
            FINISH_TIMEOUT,
            () -> {
              connections().filter(GatewayServer::isTunnel).forEach(ConnectionDrainer::closeTunnel);
              return connections().findAny().isEmpty();
            });
  }

  private Stream<Channel> connections() {
    return Stream.concat(plain.stream(), secure.stream());
  }

  private static boolean isTunnel(Channel channel) {
    return channel.hasAttr(ConnectionDrainer.TUNNEL);
  }

  /** Closes all listeners and connections at once. */
  @Override
  public void close() {
    listeners.forEach(listener -> listener.close().syncUninterruptibly());
    connections()
        .forEach(channel ->
            channel.eventLoop().execute(() -> channel.unsafe().close(channel.newPromise())));
    gateway.close();
  }
}
