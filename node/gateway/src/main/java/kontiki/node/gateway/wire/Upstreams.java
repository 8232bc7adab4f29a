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
import kontiki.node.gateway.route.Backend;
import kontiki.node.gateway.route.PodTls;
import kontiki.pki.transport.EventLoops;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backend connection pool of one event loop. Pods are chosen round-robin; a pod that does not
 * accept a connection is skipped, and tried last for {@link #SHUNNED}. HTTP/1.1 connections are
 * reused, and HTTP/2 connections are multiplexed. Confined to its event loop.
 */
final class Upstreams {
  /** The most pods that are tried to get one connection. */
  static final int PODS = 3;

  static final int KEPT = 32;

  /** How long an idle connection is kept. */
  static final Duration UNUSED = Duration.ofSeconds(30);

  /**
   * A server may close an idle connection at any time. A non-idempotent request therefore gets a
   * connection that has been idle for at most this long, or a new one.
   */
  static final Duration LATELY = Duration.ofSeconds(1);

  /** How long a pod is tried last after a failed connection. */
  static final Duration SHUNNED = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(Upstreams.class);

  /**
   * Receives a connection. Called on the event loop, possibly before {@link Upstreams#open}
   * returns.
   */
  interface Taker {
    /** Receives a channel for writing the request and reading its response. */
    void taken(Channel channel);

    /** Called if no pod accepted a connection. */
    void refused(String why);
  }

  /**
   * The connection requirements of a request.
   *
   * @param repeatable whether the request is idempotent
   * @param connectTimeout empty for the gateway's default
   * @param preferred the pod to try first
   */
  record Needs(
      boolean http2,
      boolean repeatable,
      Optional<Duration> connectTimeout,
      Optional<InetSocketAddress> preferred) {}

  private record Wish(Needs needs, Optional<PodTls> tls, Taker taker) {}

  /** Connections to one pod are pooled separately for each TLS setting. */
  private record Place(InetSocketAddress pod, Optional<PodTls> tls) {}

  private static final AttributeKey<Place> PLACE = AttributeKey.valueOf(Upstreams.class, "place");

  private record Idle(Channel channel, long sinceNanos) {}

  private final EventLoop loop;
  private final Limits limits;
  private final PodContexts contexts;
  private final NameResolver resolver;
  private final Map<Place, Deque<Idle>> idle = new HashMap<>();
  private final Map<Place, List<ChannelFuture>> shared = new HashMap<>();
  private final Map<Place, Long> shunned = new HashMap<>();
  private final Future<?> sweeping;
  private int turn;

  Upstreams(EventLoop loop, Limits limits, PodContexts contexts, NameResolver resolver) {
    this.resolver = resolver;
    this.loop = loop;
    this.limits = limits;
    this.contexts = contexts;
    long period = UNUSED.toMillis() / 4;
    sweeping = loop.scheduleAtFixedRate(this::sweep, period, period, TimeUnit.MILLISECONDS);
  }

  /** Gets a connection to one of the backend's pods. */
  void open(Backend backend, Needs needs, Taker taker) {
    Wish wish = new Wish(needs, backend.tls(), taker);
    if (backend.lookup().isEmpty()) {
      attempt(order(backend.endpoints(), wish).iterator(), wish, "none");
      return;
    }
    var unused =
        resolver
            .resolve(backend.endpoints().getFirst(), backend.lookup().get())
            .whenCompleteAsync(
                (addresses, failure) -> {
                  if (failure == null) {
                    attempt(order(addresses, wish).iterator(), wish, "none");
                  } else {
                    taker.refused(String.valueOf(failure.getMessage()));
                  }
                },
                loop);
  }

  /** Returns the pod of a connection. */
  static InetSocketAddress pod(Channel channel) {
    Channel connection = channel instanceof Http2StreamChannel ? channel.parent() : channel;
    return Objects.requireNonNull(connection.attr(PLACE).get()).pod;
  }

  /** Returns the pods to try, in round-robin order, with recently failed pods last. */
  private List<InetSocketAddress> order(List<InetSocketAddress> pods, Wish wish) {
    int first =
        wish.needs
            .preferred
            .map(pods::indexOf)
            .filter(index -> index >= 0)
            .orElseGet(() -> Math.floorMod(turn++, pods.size()));
    List<InetSocketAddress> order = new ArrayList<>();
    List<InetSocketAddress> last = new ArrayList<>();
    for (int i = 0; i < pods.size(); i++) {
      InetSocketAddress pod = pods.get((first + i) % pods.size());
      (isShunned(new Place(pod, wish.tls)) ? last : order).add(pod);
    }
    order.addAll(last);
    return order.subList(0, Math.min(PODS, order.size()));
  }

  private boolean isShunned(Place place) {
    Long since = shunned.get(place);
    return since != null && System.nanoTime() - since < SHUNNED.toNanos();
  }

  private void attempt(Iterator<InetSocketAddress> pods, Wish wish, String before) {
    if (!pods.hasNext()) {
      wish.taker.refused(before);
      return;
    }
    Place place = new Place(pods.next(), wish.tls);
    Channel kept = wish.needs.http2 ? null : kept(place, wish.needs.repeatable);
    if (kept != null) {
      wish.taker.taken(kept);
      return;
    }
    ChannelFuture connection =
        wish.needs.http2 ? shared(place, wish.needs) : connect(place, wish.needs);
    var unused =
        connection.addListener(done -> {
          SslHandler tls = connection.channel().pipeline().get(SslHandler.class);
          if (!connection.isSuccess()) {
            passOver(place.pod, Objects.requireNonNull(connection.cause()), pods, wish);
          } else if (tls == null) {
            use(connection.channel(), pods, wish);
          } else {
            // No other handler reads before the handshake completes.
            connection.channel().pipeline().context(tls).read();
            var unusedToo =
                tls.handshakeFuture()
                    .addListener(shaken -> {
                      if (shaken.isSuccess()) {
                        use(connection.channel(), pods, wish);
                      } else {
                        passOver(place.pod, Objects.requireNonNull(shaken.cause()), pods, wish);
                      }
                    });
          }
        });
  }

  private void passOver(
      InetSocketAddress pod, Throwable cause, Iterator<InetSocketAddress> pods, Wish wish) {
    String why = String.valueOf(cause.getMessage());
    LOG.debug("cannot connect to a pod address={} cause={}", pod, why);
    shunned.put(new Place(pod, wish.tls), System.nanoTime());
    attempt(pods, wish, why);
  }

  private void use(Channel connection, Iterator<InetSocketAddress> pods, Wish wish) {
    if (wish.needs.http2) {
      openStream(connection, pods, wish);
    } else {
      wish.taker.taken(connection);
    }
  }

  private @Nullable Channel kept(Place place, boolean repeatable) {
    Deque<Idle> some = idle.get(place);
    long now = System.nanoTime();
    while (some != null && !some.isEmpty()) {
      // The most recently used connection.
      Idle one = some.getLast();
      if (!repeatable && now - one.sinceNanos > LATELY.toNanos()) {
        return null;
      }
      some.removeLast();
      if (one.channel.isActive()) {
        return one.channel;
      }
    }
    return null;
  }

  private ChannelFuture connect(Place place, Needs needs) {
    long timeoutMillis = needs.connectTimeout.orElse(limits.connect()).toMillis();
    return new Bootstrap()
        .group(loop)
        .channel(EventLoops.clientChannel())
        .option(
            ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.clamp(timeoutMillis, 0, Integer.MAX_VALUE))
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        // DSCP 19, by which NetworkPolicies distinguish the gateway from kubelet probes.
        .option(ChannelOption.IP_TOS, 19 << 2)
        .attr(PLACE, place)
        .handler(new BackendPipeline(contexts, place.tls, place.pod.getPort(), needs.http2))
        .connect(place.pod);
  }

  /** Returns an HTTP/2 connection, possibly still connecting, that can carry another stream. */
  private ChannelFuture shared(Place place, Needs needs) {
    List<ChannelFuture> some = shared.computeIfAbsent(place, absent -> new ArrayList<>());
    some.removeIf(one -> one.isDone() && !one.channel().isActive());
    return some.stream()
        .filter(one -> !one.isDone() || hasRoom(one.channel()))
        .findFirst()
        .orElseGet(() -> {
          ChannelFuture made = connect(place, needs);
          some.add(made);
          return made;
        });
  }

  private static boolean hasRoom(Channel connection) {
    Http2FrameCodec codec = connection.pipeline().get(Http2FrameCodec.class);
    return codec != null
        && codec.connection().local().canOpenStream()
        && !codec.connection().goAwayReceived();
  }

  private void openStream(Channel connection, Iterator<InetSocketAddress> pods, Wish wish) {
    var stream =
        new Http2StreamChannelBootstrap(connection).handler(new BackendPipeline.Stream()).open();
    var unused =
        stream.addListener(done -> {
          if (stream.isSuccess()) {
            wish.taker.taken(stream.getNow());
          } else {
            attempt(pods, wish, String.valueOf(stream.cause()));
          }
        });
  }

  /**
   * Releases a connection after a request.
   *
   * @param isClean whether the request and the response are complete and allow keep-alive
   */
  void release(Channel channel, boolean isClean) {
    // A closed channel has lost its handlers.
    Back back = channel.pipeline().get(Back.class);
    if (back != null) {
      back.leave();
    }
    ResponseDecoder decoder = channel.pipeline().get(ResponseDecoder.class);
    if (isClean && (decoder == null || decoder.isReusable())) {
      giveBack(channel);
    } else {
      var unused = channel.close();
    }
  }

  private void giveBack(Channel channel) {
    if (channel instanceof Http2StreamChannel) {
      return; // a stream closes with its response
    }
    Place place = channel.attr(PLACE).get();
    if (!channel.isActive() || place == null) {
      return;
    }
    Deque<Idle> some = idle.computeIfAbsent(place, absent -> new ArrayDeque<>());
    if (some.size() >= KEPT) {
      var closing = channel.close();
      assert closing != null;
      return;
    }
    some.addLast(new Idle(channel, System.nanoTime()));
    // Read, so that a close by the backend is detected.
    channel.read();
  }

  private void sweep() {
    long now = System.nanoTime();
    for (Deque<Idle> some : idle.values()) {
      some.removeIf(one -> {
        boolean isOld = now - one.sinceNanos > UNUSED.toNanos();
        if (isOld) {
          var closing = one.channel.close();
          assert closing != null;
        }
        return isOld || !one.channel.isActive();
      });
    }
    idle.values().removeIf(Deque::isEmpty);
    shared.values().forEach(some -> some.removeIf(this::isUnneeded));
    shared.values().removeIf(List::isEmpty);
    shunned.values().removeIf(since -> now - since > SHUNNED.toNanos());
  }

  /** Closes an HTTP/2 connection that has no active streams, and returns whether it did. */
  private boolean isUnneeded(ChannelFuture connection) {
    if (!connection.isDone()) {
      return false;
    }
    Http2FrameCodec codec = connection.channel().pipeline().get(Http2FrameCodec.class);
    if (codec != null && codec.connection().numActiveStreams() > 0) {
      return false;
    }
    var closing = connection.channel().close();
    assert closing != null;
    return true;
  }

  /** Closes the idle HTTP/1.1 connections. */
  void close() {
    var cancelled = sweeping.cancel(false);
    assert cancelled || sweeping.isDone();
    loop.execute(() -> {
      for (Deque<Idle> some : idle.values()) {
        for (Idle one : some) {
          var closing = one.channel.close();
          assert closing != null;
        }
      }
      idle.clear();
    });
  }
}
