package kontiki.node.gateway.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kontiki.node.gateway.route.BackendTls;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.pki.transport.EventLoops;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backend connection pool of one event loop. Pods are chosen round-robin; a pod that does not
 * accept a connection is skipped, and tried last for {@link #FAILURE_BACKOFF}. HTTP/1.1 connections
 * are reused, and HTTP/2 connections are multiplexed. Confined to its event loop.
 */
final class BackendConnectionPool {
  /** The most pods that are tried to get one connection. */
  static final int MAX_PODS_PER_ATTEMPT = 3;

  static final int MAX_IDLE_PER_POD = 32;

  /** How long an idle connection is kept. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * A server may close an idle connection at any time. A non-idempotent request therefore gets a
   * connection that has been idle for at most this long, or a new one.
   */
  static final Duration MAX_IDLE_FOR_NON_IDEMPOTENT = Duration.ofSeconds(1);

  /** How long a pod is tried last after a failed connection. */
  static final Duration FAILURE_BACKOFF = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(BackendConnectionPool.class);

  /**
   * Receives a connection. Called on the event loop, possibly before {@link
   * BackendConnectionPool#acquire} returns.
   */
  interface ConnectCallback {
    /** Receives a channel for writing the request and reading its response. */
    void onConnected(Channel channel);

    /** Called if no pod accepted a connection. */
    void onConnectFailed(String reason);
  }

  /**
   * The connection requirements of a request.
   *
   * @param idempotent whether the request is idempotent
   * @param connectTimeout empty for the gateway's default
   * @param preferred the pod to try first
   */
  record ConnectOptions(
      boolean http2,
      boolean idempotent,
      Optional<Duration> connectTimeout,
      Optional<InetSocketAddress> preferred) {}

  private record ConnectRequest(
      ConnectOptions options, Optional<BackendTls> tls, ConnectCallback callback) {}

  /** Connections to one pod are pooled separately for each TLS setting. */
  private record PoolKey(InetSocketAddress pod, Optional<BackendTls> tls) {}

  private static final AttributeKey<PoolKey> POOL_KEY =
      AttributeKey.valueOf(BackendConnectionPool.class, "place");

  private record IdleConnection(Channel channel, long sinceNanos) {}

  private final EventLoop loop;
  private final GatewayLimits limits;
  private final BackendSslContextCache contexts;
  private final ExternalBackendDnsResolver resolver;
  private final Map<PoolKey, Deque<IdleConnection>> idle = new HashMap<>();
  private final Map<PoolKey, List<ChannelFuture>> http2Connections = new HashMap<>();
  private final Map<PoolKey, Long> failedAtNanos = new HashMap<>();
  private final Future<?> sweepTask;
  private int nextIndex;

  BackendConnectionPool(
      EventLoop loop,
      GatewayLimits limits,
      BackendSslContextCache contexts,
      ExternalBackendDnsResolver resolver) {
    this.resolver = resolver;
    this.loop = loop;
    this.limits = limits;
    this.contexts = contexts;
    long period = IDLE_TIMEOUT.toMillis() / 4;
    sweepTask = loop.scheduleAtFixedRate(this::sweep, period, period, TimeUnit.MILLISECONDS);
  }

  /** Gets a connection to one of the backend's pods. */
  void acquire(RouteBackend backend, ConnectOptions options, ConnectCallback callback) {
    ConnectRequest request = new ConnectRequest(options, backend.tls(), callback);
    if (backend.lookup().isEmpty()) {
      attempt(order(backend.endpoints(), request).iterator(), request, "none");
      return;
    }
    var _ =
        resolver
            .resolve(backend.endpoints().getFirst(), backend.lookup().get())
            .whenCompleteAsync(
                (addresses, failure) -> {
                  if (failure == null) {
                    attempt(order(addresses, request).iterator(), request, "none");
                  } else {
                    callback.onConnectFailed(String.valueOf(failure.getMessage()));
                  }
                },
                loop);
  }

  /** Returns the pod of a connection. */
  static InetSocketAddress pod(Channel channel) {
    Channel connection = channel instanceof Http2StreamChannel ? channel.parent() : channel;
    return Objects.requireNonNull(connection.attr(POOL_KEY).get()).pod;
  }

  /** Returns the pods to try, in round-robin order, with recently failed pods last. */
  private List<InetSocketAddress> order(List<InetSocketAddress> pods, ConnectRequest request) {
    int preferred = request.options.preferred.map(pods::indexOf).orElse(-1);
    int first = preferred >= 0 ? preferred : Math.floorMod(nextIndex++, pods.size());
    List<InetSocketAddress> order = new ArrayList<>();
    List<InetSocketAddress> last = new ArrayList<>();
    for (int i = 0; i < pods.size() && order.size() < MAX_PODS_PER_ATTEMPT; i++) {
      InetSocketAddress pod = pods.get((first + i) % pods.size());
      (isBackingOff(new PoolKey(pod, request.tls)) ? last : order).add(pod);
    }
    order.addAll(last);
    return order.subList(0, Math.min(MAX_PODS_PER_ATTEMPT, order.size()));
  }

  private boolean isBackingOff(PoolKey key) {
    Long since = failedAtNanos.get(key);
    return since != null && System.nanoTime() - since < FAILURE_BACKOFF.toNanos();
  }

  private void attempt(Iterator<InetSocketAddress> pods, ConnectRequest request, String lastError) {
    if (!pods.hasNext()) {
      request.callback.onConnectFailed(lastError);
      return;
    }
    PoolKey key = new PoolKey(pods.next(), request.tls);
    Channel reused = request.options.http2 ? null : pollIdle(key, request.options.idempotent);
    if (reused != null) {
      request.callback.onConnected(reused);
      return;
    }
    ChannelFuture connection =
        request.options.http2
            ? http2Connection(key, request.options)
            : connect(key, request.options);
    var _ =
        connection.addListener(done -> {
          SslHandler tls = connection.channel().pipeline().get(SslHandler.class);
          if (!connection.isSuccess()) {
            tryNextPod(key.pod, Objects.requireNonNull(connection.cause()), pods, request);
          } else if (tls == null) {
            use(connection.channel(), pods, request);
          } else {
            // No other handler reads before the handshake completes.
            connection.channel().pipeline().context(tls).read();
            var _ =
                tls.handshakeFuture()
                    .addListener(handshake -> {
                      if (handshake.isSuccess()) {
                        use(connection.channel(), pods, request);
                      } else {
                        tryNextPod(
                            key.pod, Objects.requireNonNull(handshake.cause()), pods, request);
                      }
                    });
          }
        });
  }

  private void tryNextPod(
      InetSocketAddress pod,
      Throwable cause,
      Iterator<InetSocketAddress> pods,
      ConnectRequest request) {
    String reason = String.valueOf(cause.getMessage());
    LOG.debug("cannot connect to a pod address={} cause={}", pod, reason);
    failedAtNanos.put(new PoolKey(pod, request.tls), System.nanoTime());
    attempt(pods, request, reason);
  }

  private void use(Channel connection, Iterator<InetSocketAddress> pods, ConnectRequest request) {
    if (request.options.http2) {
      openStream(connection, pods, request);
    } else {
      request.callback.onConnected(connection);
    }
  }

  private @Nullable Channel pollIdle(PoolKey key, boolean idempotent) {
    Deque<IdleConnection> connections = idle.get(key);
    long now = System.nanoTime();
    while (connections != null && !connections.isEmpty()) {
      // The most recently used connection.
      IdleConnection one = connections.getLast();
      if (!idempotent && now - one.sinceNanos > MAX_IDLE_FOR_NON_IDEMPOTENT.toNanos()) {
        return null;
      }
      connections.removeLast();
      if (one.channel.isActive()) {
        return one.channel;
      }
    }
    return null;
  }

  private ChannelFuture connect(PoolKey key, ConnectOptions options) {
    long timeoutMillis = options.connectTimeout.orElse(limits.connectTimeout()).toMillis();
    return new Bootstrap()
        .group(loop)
        .channel(EventLoops.clientChannel())
        .option(
            ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.clamp(timeoutMillis, 0, Integer.MAX_VALUE))
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        // DSCP 19, by which NetworkPolicies distinguish the gateway from kubelet probes.
        .option(ChannelOption.IP_TOS, 19 << 2)
        .attr(POOL_KEY, key)
        .handler(new BackendChannelInitializer(contexts, key.tls, key.pod.getPort(), options.http2))
        .connect(key.pod);
  }

  /** Returns an HTTP/2 connection, possibly still connecting, that can carry another stream. */
  private ChannelFuture http2Connection(PoolKey key, ConnectOptions options) {
    List<ChannelFuture> connections =
        http2Connections.computeIfAbsent(key, absent -> new ArrayList<>());
    connections.removeIf(one -> one.isDone() && !one.channel().isActive());
    return connections.stream()
        .filter(one -> !one.isDone() || canOpenStream(one.channel()))
        .findFirst()
        .orElseGet(() -> {
          ChannelFuture created = connect(key, options);
          connections.add(created);
          return created;
        });
  }

  private static boolean canOpenStream(Channel connection) {
    Http2FrameCodec codec = connection.pipeline().get(Http2FrameCodec.class);
    return codec != null
        && codec.connection().local().canOpenStream()
        && !codec.connection().goAwayReceived();
  }

  private void openStream(
      Channel connection, Iterator<InetSocketAddress> pods, ConnectRequest request) {
    var stream =
        new Http2StreamChannelBootstrap(connection)
            .handler(new BackendChannelInitializer.StreamInitializer())
            .open();
    var _ =
        stream.addListener(done -> {
          if (stream.isSuccess()) {
            request.callback.onConnected(stream.getNow());
          } else {
            attempt(pods, request, String.valueOf(stream.cause()));
          }
        });
  }

  /**
   * Releases a connection after a request.
   *
   * @param isReusable whether the request and the response are complete and allow keep-alive
   */
  void release(Channel channel, boolean isReusable) {
    // A closed channel has lost its handlers.
    BackendHandler handler = channel.pipeline().get(BackendHandler.class);
    if (handler != null) {
      handler.detach();
    }
    BackendHttpResponseDecoder decoder = channel.pipeline().get(BackendHttpResponseDecoder.class);
    if (isReusable && (decoder == null || decoder.isReusable())) {
      returnToPool(channel);
    } else {
      var _ = channel.close();
    }
  }

  private void returnToPool(Channel channel) {
    if (channel instanceof Http2StreamChannel) {
      return; // a stream closes with its response
    }
    PoolKey key = channel.attr(POOL_KEY).get();
    if (!channel.isActive() || key == null) {
      return;
    }
    Deque<IdleConnection> connections = idle.computeIfAbsent(key, absent -> new ArrayDeque<>());
    if (connections.size() >= MAX_IDLE_PER_POD) {
      var _ = channel.close();
      return;
    }
    connections.addLast(new IdleConnection(channel, System.nanoTime()));
    // Read, so that a close by the backend is detected.
    channel.read();
  }

  private void sweep() {
    long now = System.nanoTime();
    for (Deque<IdleConnection> connections : idle.values()) {
      connections.removeIf(one -> {
        boolean isOld = now - one.sinceNanos > IDLE_TIMEOUT.toNanos();
        if (isOld) {
          var _ = one.channel.close();
        }
        return isOld || !one.channel.isActive();
      });
    }
    idle.values().removeIf(Deque::isEmpty);
    http2Connections.values().forEach(connections -> connections.removeIf(this::closeIfUnused));
    http2Connections.values().removeIf(List::isEmpty);
    failedAtNanos.values().removeIf(since -> now - since > FAILURE_BACKOFF.toNanos());
  }

  /** Closes an HTTP/2 connection that has no active streams, and returns whether it did. */
  private boolean closeIfUnused(ChannelFuture connection) {
    if (!connection.isDone()) {
      return false;
    }
    Http2FrameCodec codec = connection.channel().pipeline().get(Http2FrameCodec.class);
    if (codec != null && codec.connection().numActiveStreams() > 0) {
      return false;
    }
    var _ = connection.channel().close();
    return true;
  }

  /** Closes the idle HTTP/1.1 connections and all HTTP/2 connections. */
  void close() {
    sweepTask.cancel(false);
    loop.execute(() -> {
      for (Deque<IdleConnection> connections : idle.values()) {
        for (IdleConnection one : connections) {
          var _ = one.channel.close();
        }
      }
      idle.clear();
      http2Connections.values().stream()
          .flatMap(List::stream)
          .forEach(one -> {
            var _ = one.channel().close();
          });
      http2Connections.clear();
    });
  }
}
