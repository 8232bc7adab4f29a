package kontiki.pki.transport;

import io.grpc.ServerServiceDefinition;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ApplicationProtocolNames;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import kontiki.pki.transport.internal.grpc.GrpcMethods;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import kontiki.pki.transport.internal.netty.SocketAddresses;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The standard server: HTTP/1.1, HTTP/2 and gRPC on every port, over TLS except on {@link
 * Builder#listenPlain} addresses. Certificates and CAs are reloaded from their files without
 * closing connections, except those of revoked clients ({@link PeerCertificateMonitor}).
 *
 * <p>Thread-safe. HTTP handlers run on one virtual thread per request. gRPC methods run on virtual
 * threads unless they {@link Builder#neverBlocks never block}, with the events of a call delivered
 * one at a time and in order.
 */
public final class TlsServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TlsServer.class);
  private static final int BACKLOG = 1024;

  private static final long BUSY_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** How long TLS tries to send close_notify to a peer that is not reading. */
  private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

  /** The client certificate policy. */
  public enum ClientAuth {
    /** The handshake fails unless the client has a certificate from a trusted CA. */
    REQUIRED,
    /** A client certificate is optional, but must be from a trusted CA if presented. */
    OPTIONAL,
    /** No client certificate is requested. */
    NONE
  }

  private final List<Channel> listeners;
  private final ServerChannelInitializer initializer;
  private final TransportLimits limits;

  private TlsServer(
      List<Channel> listeners, ServerChannelInitializer initializer, TransportLimits limits) {
    this.listeners = listeners;
    this.initializer = initializer;
    this.limits = limits;
  }

  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the listen addresses with their actual ports, TLS addresses first, each group in the
   * order given. Unix sockets are not included.
   */
  public List<InetSocketAddress> addresses() {
    return listeners.stream()
        .map(Channel::localAddress)
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** Returns the number of open connections. */
  public int connections() {
    return initializer.channels().size();
  }

  /**
   * Stops listening, sends GOAWAY, waits up to {@link TransportLimits#drain} for requests in
   * progress, and closes the remaining connections.
   */
  @Override
  public void close() {
    closeWhenIdle(() -> true);
  }

  /**
   * Like {@link #close()}, for a server with streams that never end by themselves. Asks {@code
   * isBusy} every 300 ms, and stops waiting once it returns false.
   */
  public void closeWhenIdle(BooleanSupplier isBusy) {
    listeners.forEach(listener -> listener.close().syncUninterruptibly());
    List<Channel> open = List.copyOf(initializer.channels());
    for (Channel channel : open) {
      channel.eventLoop().execute(() -> closeGracefully(channel));
    }
    long deadline = System.nanoTime() + limits.drain().toNanos();
    boolean waiting = true;
    for (Channel channel : open) {
      while (waiting && !awaitClosed(channel, deadline)) {
        waiting = deadline - System.nanoTime() > 0 && isBusy.getAsBoolean();
      }
      if (!channel.closeFuture().isDone()) {
        channel.eventLoop().execute(() -> forceClose(channel));
      }
    }
    for (Channel channel : open) {
      if (!channel.closeFuture().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS)) {
        LOG.warn("timed out closing a connection: remote={}", channel.remoteAddress());
      }
    }
  }

  private static boolean awaitClosed(Channel channel, long deadline) {
    long nanos = Math.min(BUSY_CHECK_NANOS, deadline - System.nanoTime());
    return channel.closeFuture().awaitUninterruptibly(nanos, TimeUnit.NANOSECONDS);
  }

  /** Closes the connection after the drain timeout. Called on the event loop. */
  private static void forceClose(Channel channel) {
    Http2ServerConnection http2 = channel.pipeline().get(Http2ServerConnection.class);
    if (http2 == null) {
      var _ = channel.close();
    } else {
      http2.closeNow(http2.context());
    }
  }

  /** Stops accepting requests, and closes after those in progress. Called on the event loop. */
  private static void closeGracefully(Channel channel) {
    Http1Connection http1 = channel.pipeline().get(Http1Connection.class);
    if (http1 == null) {
      // The HTTP/2 handler sends GOAWAY and waits for its streams.
      var _ = channel.close();
    } else {
      http1.closeAfterCurrent();
    }
  }

  /** Configures a server. Not thread-safe. */
  public static final class Builder {
    private final List<SocketAddress> addresses = new ArrayList<>();
    private final List<SocketAddress> plain = new ArrayList<>();
    private final List<ServerServiceDefinition> services = new ArrayList<>();
    private @Nullable TlsIdentity identity;
    private ClientAuth clientAuth = ClientAuth.REQUIRED;
    private @Nullable HttpHandler http;
    private GrpcCallAccount.Factory accounts = _ -> GrpcCallAccount.UNLIMITED;
    private Predicate<String> neverBlocks = _ -> false;
    private TransportLimits limits = TransportLimits.DEFAULT;

    private Builder() {}

    /**
     * Adds TLS listen addresses. Port 0 selects a free port; see {@link TlsServer#addresses}. For a
     * {@link UnixDomainSocketAddress}, an existing socket file is replaced.
     */
    public Builder listen(SocketAddress... more) {
      addresses.addAll(List.of(more));
      return this;
    }

    /**
     * Adds plaintext listen addresses. Traffic is not encrypted and clients are not authenticated
     * by certificate. Use it only when the operator has explicitly asked for that. An address that
     * is also a TLS address accepts both, unless its port is 0.
     */
    public Builder listenPlain(SocketAddress... more) {
      plain.addAll(List.of(more));
      return this;
    }

    public Builder identity(TlsIdentity tlsIdentity) {
      identity = tlsIdentity;
      return this;
    }

    /** The default is {@link ClientAuth#REQUIRED}. */
    public Builder clientAuth(ClientAuth mode) {
      clientAuth = mode;
      return this;
    }

    public Builder http(HttpHandler handler) {
      http = handler;
      return this;
    }

    public Builder grpc(List<ServerServiceDefinition> more) {
      services.addAll(more);
      return this;
    }

    /** Lets the accounts limit the memory of gRPC requests. */
    public Builder grpcAccounts(GrpcCallAccount.Factory factory) {
      accounts = factory;
      return this;
    }

    /**
     * Selects the methods that run on the event loop because they only hand off their input. The
     * predicate is tested with the full method name on each call.
     */
    public Builder neverBlocks(Predicate<String> methods) {
      neverBlocks = methods;
      return this;
    }

    public Builder limits(TransportLimits allowed) {
      limits = allowed;
      return this;
    }

    /**
     * Starts the server, binding either all addresses or none.
     *
     * @throws IOException if an address cannot be bound; the message says which and why
     */
    public TlsServer start() throws IOException {
      if ((addresses.isEmpty() && plain.isEmpty()) || (http == null && services.isEmpty())) {
        throw new IllegalStateException(
            "a server needs an address, and an HTTP handler or a gRPC service");
      }
      ReloadingSslContext tls = addresses.isEmpty() ? null : sslContext();
      GrpcMethods grpc =
          services.isEmpty() ? null : new GrpcMethods(services, neverBlocks, accounts);
      ServerChannelInitializer initializer = new ServerChannelInitializer(tls, limits, http, grpc);
      return new TlsServer(bind(initializer), initializer, limits);
    }

    private ReloadingSslContext sslContext() {
      List<String> protocols =
          http == null
              ? List.of(ApplicationProtocolNames.HTTP_2)
              : List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);
      return ReloadingSslContext.forServer(
          Objects.requireNonNull(identity, "identity"),
          switch (clientAuth) {
            case REQUIRED -> io.netty.handler.ssl.ClientAuth.REQUIRE;
            case OPTIONAL -> io.netty.handler.ssl.ClientAuth.OPTIONAL;
            case NONE -> io.netty.handler.ssl.ClientAuth.NONE;
          },
          protocols);
    }

    private List<Channel> bind(ServerChannelInitializer initializer) throws IOException {
      List<Channel> listeners = new ArrayList<>();
      try {
        for (SocketAddress address : addresses) {
          ServerBootstrap bootstrap = bootstrap(address).childHandler(initializer);
          if (acceptsBoth(address)) {
            bootstrap.childAttr(ServerChannelInitializer.TLS_OR_PLAIN, true);
          }
          listeners.add(bind(address, bootstrap));
        }
        for (SocketAddress address : plain) {
          if (!acceptsBoth(address)) {
            ServerBootstrap bootstrap = bootstrap(address).childHandler(initializer);
            listeners.add(bind(address, bootstrap.childAttr(ServerChannelInitializer.PLAIN, true)));
          }
        }
      } catch (IOException bindFailure) {
        listeners.forEach(listener -> listener.close().syncUninterruptibly());
        throw bindFailure;
      }
      return List.copyOf(listeners);
    }

    private boolean acceptsBoth(SocketAddress address) {
      boolean isAnyPort = address instanceof InetSocketAddress inet && inet.getPort() == 0;
      return !isAnyPort && addresses.contains(address) && plain.contains(address);
    }

    private static Channel bind(SocketAddress address, ServerBootstrap bootstrap)
        throws IOException {
      if (address instanceof UnixDomainSocketAddress unix) {
        SocketAddresses.removeStaleSocket(unix.getPath());
      }
      ChannelFuture bound = bootstrap.bind(SocketAddresses.toNetty(address)).awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw bindError(address, Objects.requireNonNull(bound.cause()));
      }
      LOG.info("listening address={}", bound.channel().localAddress());
      return bound.channel();
    }

    private static ServerBootstrap bootstrap(SocketAddress address) {
      ServerBootstrap bootstrap =
          new ServerBootstrap().group(EventLoops.group()).option(ChannelOption.SO_BACKLOG, BACKLOG);
      return SocketAddresses.isUnixSocket(address)
          ? bootstrap.channel(EventLoops.unixServerChannel())
          : bootstrap
              .channel(EventLoops.serverChannel())
              .option(ChannelOption.SO_REUSEADDR, true)
              .childOption(ChannelOption.TCP_NODELAY, true);
    }

    private static IOException bindError(SocketAddress address, Throwable cause) {
      String target =
          address instanceof InetSocketAddress inet
              ? inet.getHostString() + ":" + inet.getPort()
              : address.toString();
      String reason =
          cause instanceof BindException || cause instanceof IOException
              ? String.valueOf(cause.getMessage())
              : cause.toString();
      return new IOException("cannot listen on " + target + ": " + reason, cause);
    }
  }
}
