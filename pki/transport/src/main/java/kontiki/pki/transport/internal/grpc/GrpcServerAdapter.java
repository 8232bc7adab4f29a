package kontiki.pki.transport.internal.grpc;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Attributes;
import io.grpc.InternalChannelz;
import io.grpc.InternalInstrumented;
import io.grpc.InternalLogId;
import io.grpc.MetricRecorder;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.internal.InternalServer;
import io.grpc.internal.ServerImplBuilder;
import io.grpc.internal.ServerListener;
import io.grpc.internal.ServerTransport;
import io.grpc.internal.ServerTransportListener;
import io.grpc.internal.TransportTracer;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Runs the grpc-java server core on Kontiki's listener. grpc-java handles methods, interceptors,
 * deadlines, compression, contexts and event ordering; only the transport is custom. A connection
 * is registered when its first gRPC stream arrives.
 *
 * <p>Thread-safe; a {@link Transport} is confined to its event loop.
 */
public final class GrpcServerAdapter implements InternalServer {
  private final Server server;
  private final GrpcCallExecutor executor;
  private final TransportTracer.Factory tracers = TransportTracer.getDefaultFactory();
  private List<? extends ServerStreamTracer.Factory> streamTracers = List.of();
  private volatile @Nullable ServerListener listener;

  public GrpcServerAdapter(
      List<ServerServiceDefinition> services,
      List<ServerInterceptor> interceptors,
      List<ServerStreamTracer.Factory> callTracers,
      GrpcCallExecutor executor) {
    this.executor = executor;
    ServerImplBuilder builder =
        new ServerImplBuilder(this::buildTransportServer).executor(executor);
    builder.setStatsEnabled(false);
    builder.setTracingEnabled(false);
    services.forEach(builder::addService);
    interceptors.forEach(builder::intercept);
    callTracers.forEach(builder::addStreamTracerFactory);
    builder.intercept(new GrpcCallerIdentityInterceptor());
    this.server = builder.build();
  }

  public void start() throws IOException {
    var started = server.start();
    assert started == server;
  }

  /** Rejects new calls; calls in progress continue. */
  public void stop() {
    var stopping = server.shutdown();
    assert stopping.isShutdown();
  }

  private InternalServer buildTransportServer(
      List<? extends ServerStreamTracer.Factory> factories, MetricRecorder metrics) {
    streamTracers = factories;
    return this;
  }

  public GrpcCallExecutor executor() {
    return executor;
  }

  public List<? extends ServerStreamTracer.Factory> streamTracers() {
    return streamTracers;
  }

  public Transport registerConnection(Channel channel, Attributes attributes) {
    Transport transport = new Transport(channel, tracers.create());
    ServerTransportListener transportListener =
        Objects.requireNonNull(listener, "not started").transportCreated(transport);
    transport.ready(transportListener, attributes);
    return transport;
  }

  @Override
  public void start(ServerListener serverListener) {
    listener = serverListener;
  }

  @Override
  public void shutdown() {
    ServerListener current = listener;
    if (current != null) {
      current.serverShutdown();
    }
  }

  @Override
  public SocketAddress getListenSocketAddress() {
    return new SocketAddress() {};
  }

  @Override
  public @Nullable InternalInstrumented<InternalChannelz.SocketStats> getListenSocketStats() {
    return null;
  }

  @Override
  public List<? extends SocketAddress> getListenSocketAddresses() {
    return List.of();
  }

  @Override
  public @Nullable List<InternalInstrumented<InternalChannelz.SocketStats>>
      getListenSocketStatsList() {
    return null;
  }

  /** Represents one connection to grpc-java. */
  public static final class Transport implements ServerTransport {
    private final InternalLogId id = InternalLogId.allocate(Transport.class, null);
    private final Channel channel;
    private final TransportTracer tracer;
    private @Nullable ServerTransportListener listener;
    private Attributes attributes = Attributes.EMPTY;

    Transport(Channel channel, TransportTracer tracer) {
      this.channel = channel;
      this.tracer = tracer;
    }

    private void ready(ServerTransportListener transportListener, Attributes offered) {
      listener = transportListener;
      attributes = transportListener.transportReady(offered);
      var _ = channel.closeFuture().addListener(closed -> transportListener.transportTerminated());
    }

    public ServerTransportListener listener() {
      return Objects.requireNonNull(listener);
    }

    Attributes attributes() {
      return attributes;
    }

    TransportTracer tracer() {
      return tracer;
    }

    @Override
    public void shutdown() {
      // The listener that owns the connection sends GOAWAY when it closes.
    }

    @Override
    public void shutdownNow(Status reason) {
      var _ = channel.close();
    }

    @Override
    public ScheduledExecutorService getScheduledExecutorService() {
      EventLoop loop = channel.eventLoop();
      return loop;
    }

    @Override
    public ListenableFuture<InternalChannelz.SocketStats> getStats() {
      return Futures.immediateFuture(
          new InternalChannelz.SocketStats(
              tracer.getStats(),
              channel.localAddress(),
              channel.remoteAddress(),
              new InternalChannelz.SocketOptions.Builder().build(),
              null));
    }

    @Override
    public InternalLogId getLogId() {
      return id;
    }
  }
}
