package kontiki.chaos.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The network between members: a proxy in front of each peer port that forwards bytes opaquely (TLS
 * stays end to end) and can hold them back. A held connection stays open but idle, as with packet
 * loss, and its data is delivered late when the network heals. Uses two virtual threads per
 * connection.
 */
public final class PeerProxyNetwork implements AutoCloseable {
  private static final int FIRST_PORT = 12_000;
  private static final int PORTS = 18_000;

  /** Ports are assigned round-robin, because one that a member has not bound yet looks free. */
  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

  private static final int CHUNK_BYTES = 32 << 10;

  /** No link is throttled. */
  private static final Throttle NONE = new Throttle(Set.of(), Duration.ZERO, 1);

  /** The delay and bandwidth limit applied to each chunk forwarded on these links. */
  private record Throttle(
      Set<ChaosMemberTrafficDirection> links, Duration delay, int bytesPerSecond) {
    long nanos(ChaosMemberTrafficDirection link, int bytes) {
      return links.contains(link)
          ? delay.toNanos() + bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond
          : 0;
    }
  }

  /** Opens a connection to a member. */
  public interface Dialer {
    SocketChannel dial() throws IOException;
  }

  private final Function<InetSocketAddress, Optional<String>> memberAt;
  private final Map<String, ServerSocketChannel> listeners = new ConcurrentHashMap<>();
  private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private Set<ChaosMemberTrafficDirection> held = Set.of();
  private Throttle throttle = NONE;
  private boolean closed;

  /**
   * @param memberAt returns the member that connected from an address, or empty for other clients,
   *     whose connections are never held
   */
  public PeerProxyNetwork(Function<InetSocketAddress, Optional<String>> memberAt) {
    this.memberAt = memberAt;
  }

  /**
   * Returns a currently free loopback port below Linux's ephemeral range, so that no outgoing
   * connection takes it while its member is down.
   */
  public static int freePort() throws IOException {
    while (true) {
      int port = FIRST_PORT + NEXT_PORT.getAndIncrement() % PORTS;
      try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (BindException inUse) {
        continue;
      }
    }
  }

  /** Opens a loopback proxy to a member's peer port and returns the port for other members. */
  public int add(String member, int peerPort) throws IOException {
    var listener = ServerSocketChannel.open();
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    var peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPort);
    add(member, listener, () -> SocketChannel.open(peer));
    return ((InetSocketAddress) listener.getLocalAddress()).getPort();
  }

  /** Forwards a bound listener's connections to a member. Closing the network closes it. */
  public void add(String member, ServerSocketChannel listener, Dialer dialer) {
    listeners.put(member, listener);
    Thread.ofVirtual().name("peer-proxy-" + member).start(() -> accept(member, listener, dialer));
  }

  /** Holds back all traffic between one side and the other members. */
  public void partition(Set<String> side) {
    hold(ChaosMemberTrafficDirection.across(side, List.copyOf(listeners.keySet())));
  }

  /** Holds back all traffic on these links and releases all others. */
  public void hold(Set<ChaosMemberTrafficDirection> links) {
    change(links, NONE);
  }

  /**
   * Throttles these links and releases any held ones. Each chunk of at most {@value #CHUNK_BYTES}
   * bytes waits for the delay plus its transmission time.
   *
   * @param delay the one-way delay
   */
  public void slow(Set<ChaosMemberTrafficDirection> links, Duration delay, int bytesPerSecond) {
    change(Set.of(), new Throttle(Set.copyOf(links), delay, bytesPerSecond));
  }

  /** Holds back all traffic on some links and {@linkplain #slow throttles} others. */
  public void holdAndSlow(
      Set<ChaosMemberTrafficDirection> newHeld,
      Set<ChaosMemberTrafficDirection> slowLinks,
      Duration delay,
      int bytesPerSecond) {
    change(newHeld, new Throttle(Set.copyOf(slowLinks), delay, bytesPerSecond));
  }

  public void heal() {
    change(Set.of(), NONE);
  }

  /** Closes every connection between members. They can reconnect immediately. */
  public void reset() {
    Set.copyOf(open).forEach(this::close);
  }

  private void change(Set<ChaosMemberTrafficDirection> newHeld, Throttle newThrottle) {
    lock.lock();
    try {
      held = Set.copyOf(newHeld);
      throttle = newThrottle;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void accept(String member, ServerSocketChannel listener, Dialer dialer) {
    while (listener.isOpen()) {
      try {
        var client = listener.accept();
        Thread.ofVirtual().start(() -> serve(member, client, dialer));
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        throw new UncheckedIOException("proxy for " + member, e);
      }
    }
  }

  private void serve(String member, SocketChannel client, Dialer dialer) {
    SocketChannel server = null;
    try {
      open.add(client);
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      String from = memberAt.apply((InetSocketAddress) client.getRemoteAddress()).orElse("");
      awaitOpen(new ChaosMemberTrafficDirection(from, member));
      server = dialer.dial();
      open.add(server);
      server.setOption(StandardSocketOptions.TCP_NODELAY, true);
      var target = server;
      var back =
          Thread.ofVirtual()
              .start(() -> pump(target, client, new ChaosMemberTrafficDirection(member, from)));
      pump(client, server, new ChaosMemberTrafficDirection(from, member));
      back.join();
    } catch (IOException | InterruptedException e) {
      // The member is down: its peer sees the connection close, as it would without a proxy.
      return;
    } finally {
      close(client);
      close(server);
    }
  }

  /** Forwards until one side closes. A held link also delays the close. */
  private void pump(SocketChannel from, SocketChannel to, ChaosMemberTrafficDirection link) {
    var buffer = ByteBuffer.allocate(CHUNK_BYTES);
    try {
      while (from.read(buffer) >= 0) {
        awaitDelivery(link, buffer.position());
        buffer.flip();
        while (buffer.hasRemaining()) {
          to.write(buffer);
        }
        buffer.clear();
      }
      awaitOpen(link);
    } catch (IOException e) {
      awaitOpenQuietly(link);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close(from);
      close(to);
    }
  }

  private void awaitOpenQuietly(ChaosMemberTrafficDirection link) {
    try {
      awaitOpen(link);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitOpen(ChaosMemberTrafficDirection link) throws InterruptedException {
    awaitDelivery(link, 0);
  }

  private void awaitDelivery(ChaosMemberTrafficDirection link, int bytes)
      throws InterruptedException {
    lock.lock();
    try {
      var slow = throttle;
      long left = slow.nanos(link, bytes);
      while (left > 0 && slow.equals(throttle) && !closed) {
        left = changed.awaitNanos(left);
      }
      while (held.contains(link) && !closed) {
        changed.await();
      }
    } finally {
      lock.unlock();
    }
  }

  private void close(java.nio.channels.@Nullable Channel channel) {
    if (channel == null) {
      return;
    }
    open.remove(channel);
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    listeners.values().forEach(this::close);
    Set.copyOf(open).forEach(this::close);
  }
}
