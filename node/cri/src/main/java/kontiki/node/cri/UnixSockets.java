package kontiki.node.cri;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import kontiki.base.process.RetryingExecutor;

/**
 * Creates gRPC channels and servers on Unix sockets. They share one event loop thread. Thread-safe.
 */
public final class UnixSockets implements AutoCloseable {
  /** Far above the largest response, the container list of a full node. */
  static final int MAX_MESSAGE_BYTES = 16 << 20;

  private final EventLoopGroup loop;
  private final UnaryOperator<Path> addresses;

  /**
   * Creates the event loop.
   *
   * @param threadName the name of its thread
   */
  public UnixSockets(String threadName) {
    this(threadName, UnaryOperator.identity());
  }

  /** Like {@link #UnixSockets(String)}, with a function that returns another path of a socket. */
  public UnixSockets(String threadName, UnaryOperator<Path> addresses) {
    this.addresses = addresses;
    this.loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory(threadName, true), EpollIoHandler.newFactory());
  }

  /** Returns a channel to a socket file, which need not exist yet. The caller must close it. */
  public ManagedChannel channel(Path socket) {
    return NettyChannelBuilder.forAddress(address(socket))
        .channelType(EpollDomainSocketChannel.class, DomainSocketAddress.class)
        .eventLoopGroup(loop)
        .executor(RetryingExecutor.SHARED)
        .offloadExecutor(RetryingExecutor.SHARED)
        // gRPC's own pool of buffers would take up to 8 MB more.
        .withOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
        .usePlaintext()
        // The default :authority header is the socket path, which runtimes reject.
        .overrideAuthority("localhost")
        // Unix sockets do not support keep-alive, so unset the option that gRPC sets by default.
        .withOption(ChannelOption.SO_KEEPALIVE, null)
        .maxInboundMessageSize(MAX_MESSAGE_BYTES)
        .build();
  }

  /** Serves on a socket file, with a virtual thread for each call. The caller stops the server. */
  public Server serve(Path socket, BindableService... services) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address(socket))
            .channelType(EpollServerDomainSocketChannel.class)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .withChildOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .executor(Thread::startVirtualThread);
    for (BindableService service : services) {
      builder.addService(service);
    }
    return builder.build().start();
  }

  private DomainSocketAddress address(Path socket) {
    return new DomainSocketAddress(addresses.apply(socket).toFile());
  }

  @Override
  public void close() {
    var _ = loop.shutdownGracefully(0, 1, SECONDS);
  }
}
