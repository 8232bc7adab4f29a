package kontiki.pki.transport;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.ssl.ApplicationProtocolNames;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.base.process.RetryingExecutor;
import kontiki.pki.transport.internal.grpc.EndpointListResolverProvider;

/**
 * Opens gRPC channels over mutual TLS or to Unix sockets. Connections opened after the identity
 * reloads use the new certificates.
 */
public final class GrpcChannels {
  /** The idle time after which a keepalive ping is sent. */
  public static final Duration KEEP_ALIVE = Duration.ofSeconds(30);

  public static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(10);

  /** Responses can be large: a range of many keys is returned in one message. */
  public static final int MAX_MESSAGE_BYTES = Integer.MAX_VALUE;

  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  /** The interval between attempts to connect to an unreachable endpoint. */
  private static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(1);

  private GrpcChannels() {}

  /**
   * Opens a channel that balances round-robin across the reachable endpoints. It connects lazily.
   *
   * @param endpoints {@code https://HOST:PORT}, where each host is verified against its
   *     certificate; or all {@code http://HOST:PORT}, which uses neither TLS nor the identity
   * @throws IllegalArgumentException if an endpoint is not such a URI
   */
  public static ManagedChannel open(List<URI> endpoints, TlsIdentity identity) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(EndpointListResolverProvider.target(endpoints));
    if (EndpointListResolverProvider.arePlaintext(endpoints)) {
      builder.usePlaintext();
    } else {
      builder.sslContext(
          ReloadingSslContext.forClient(identity, List.of(ApplicationProtocolNames.HTTP_2)));
    }
    ManagedChannel channel =
        withSharedThreads(builder)
            .channelFactory(GrpcChannels::newTcpChannel, InetSocketAddress.class)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            // gRPC's own pool of buffers would take up to 8 MB more.
            .withOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
            .defaultLoadBalancingPolicy(endpoints.size() == 1 ? "pick_first" : "round_robin")
            .keepAliveTime(KEEP_ALIVE.toSeconds(), TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .build();
    limitBackoff(channel, endpoints.size() > 1);
    return channel;
  }

  /** A channel never recovers from a thread that could not start, so it must not depend on one. */
  private static NettyChannelBuilder withSharedThreads(NettyChannelBuilder builder) {
    EventLoops.group().forEach(loop -> loop.execute(() -> {})); // starts the loop's thread
    return builder
        .eventLoopGroup(EventLoops.group())
        .executor(RetryingExecutor.SHARED)
        .offloadExecutor(RetryingExecutor.SHARED);
  }

  private static Channel newTcpChannel() {
    Channel channel = new ReflectiveChannelFactory<>(EventLoops.clientChannel()).newChannel();
    DeadPeerDetection.enable(channel);
    return channel;
  }

  /**
   * Opens a channel to a Unix socket, whose server may start later. There is no TLS: the socket's
   * file permissions control access. It connects lazily.
   */
  public static ManagedChannel local(Path socket) {
    ManagedChannel channel =
        withSharedThreads(NettyChannelBuilder.forAddress(new DomainSocketAddress(socket.toFile())))
            .usePlaintext()
            .channelType(EventLoops.unixClientChannel(), DomainSocketAddress.class)
            // Otherwise the {@code :authority} header is the socket's path, which servers reject.
            .overrideAuthority("localhost")
            // A unix socket has no keep-alive: unset the option that gRPC sets on every channel.
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .withOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
            .build();
    limitBackoff(channel, false);
    return channel;
  }

  /**
   * Resets the reconnect backoff periodically. gRPC backs off for up to two minutes, and would take
   * that long to notice that a server is back after an outage.
   *
   * @param hasSeveralEndpoints whether a ready channel may still have an unreachable endpoint
   */
  private static void limitBackoff(ManagedChannel channel, boolean hasSeveralEndpoints) {
    if (!hasSeveralEndpoints && channel.getState(false) == ConnectivityState.READY) {
      channel.notifyWhenStateChanged(ConnectivityState.READY, () -> limitBackoff(channel, false));
      return;
    }
    var _ =
        EventLoops.group()
            .schedule(
                () -> {
                  if (!channel.isShutdown()) {
                    channel.resetConnectBackoff();
                    limitBackoff(channel, hasSeveralEndpoints);
                  }
                },
                RECONNECT_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
  }
}
