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
 * The network between members: one proxy in front of each member's peer port that forwards bytes
 * without looking at them (the members' TLS stays end to end), and can hold them back. A held
 * connection stays open and silent, as with lost packets; when the network heals, what was held
 * arrives late. Two virtual threads a connection.
 */
public final class PeerNetwork implements AutoCloseable {
  private static final int FIRST_PORT = 12_000;
  private static final int PORTS = 18_000;

  /** Ports are given out by turns: one that a member has not taken yet still looks free. */
  private static final AtomicInteger TURN =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

  private static final int CHUNK_BYTES = 32 << 10;

  /** Everybody is fast. */
  private static final Slowness NONE = new Slowness(Set.of(), Duration.ZERO, 1);

  /** What each piece that is forwarded on these links has to wait for. */
  private record Slowness(Set<Link> links, Duration delay, int bytesPerSecond) {
    long nanos(Link link, int bytes) {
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
  private Set<Link> held = Set.of();
  private Slowness slowness = NONE;
  private boolean closed;

  /**
   * @param memberAt the member who has connected from an address; empty for anybody else, whose
   *     connections are never held
   */
  public PeerNetwork(Function<InetSocketAddress, Optional<String>> memberAt) {
    this.memberAt = memberAt;
  }

  /**
   * A loopback port that was free just now, below those that Linux gives to outgoing connections:
   * nobody's connection takes it while its member is down.
   */
  public static int freePort() throws IOException {
    while (true) {
      int port = FIRST_PORT + TURN.getAndIncrement() % PORTS;
      try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (BindException taken) {
        continue;
      }
    }
  }

  /**
   * Opens a proxy on loopback to a member's peer port there, and returns the port that the others
   * connect to.
   */
  public int add(String member, int peerPort) throws IOException {
    var listener = ServerSocketChannel.open();
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    var peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPort);
    add(member, listener, () -> SocketChannel.open(peer));
    return ((InetSocketAddress) listener.getLocalAddress()).getPort();
  }

  /**
   * Forwards what arrives at a listener to a member.
   *
   * @param listener bound already; closed with the network
   */
  public void add(String member, ServerSocketChannel listener, Dialer dialer) {
    listeners.put(member, listener);
    Thread.ofVirtual().name("peer-proxy-" + member).start(() -> accept(member, listener, dialer));
  }

  /** Holds back everything between the members of one side and the rest. */
  public void partition(Set<String> side) {
    hold(Link.across(side, List.copyOf(listeners.keySet())));
  }

  /** Holds back everything on these links, and nothing else. */
  public void hold(Set<Link> links) {
    change(links, NONE);
  }

  /**
   * Lets a link forward at most {@value #CHUNK_BYTES} bytes at once, each time after the delay and
   * the time that the bandwidth gives them; nothing is held any more.
   *
   * @param delay one way
   */
  public void slow(Set<Link> links, Duration delay, int bytesPerSecond) {
    change(Set.of(), new Slowness(Set.copyOf(links), delay, bytesPerSecond));
  }

  /** Holds back everything on some links, and lets others be {@linkplain #slow slow}. */
  public void holdAndSlow(Set<Link> nowHeld, Set<Link> late, Duration delay, int bytesPerSecond) {
    change(nowHeld, new Slowness(Set.copyOf(late), delay, bytesPerSecond));
  }

  public void heal() {
    change(Set.of(), NONE);
  }

  /** Ends every connection between members; they may connect again at once. */
  public void reset() {
    Set.copyOf(open).forEach(this::close);
  }

  private void change(Set<Link> nowHeld, Slowness nowSlow) {
    lock.lock();
    try {
      held = Set.copyOf(nowHeld);
      slowness = nowSlow;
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
        throw new UncheckedIOException("proxy of " + member, e);
      }
    }
  }

  private void serve(String member, SocketChannel client, Dialer dialer) {
    SocketChannel server = null;
    try {
      open.add(client);
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      String from = memberAt.apply((InetSocketAddress) client.getRemoteAddress()).orElse("");
      awaitOpen(new Link(from, member));
      server = dialer.dial();
      open.add(server);
      server.setOption(StandardSocketOptions.TCP_NODELAY, true);
      var target = server;
      var back = Thread.ofVirtual().start(() -> pump(target, client, new Link(member, from)));
      pump(client, server, new Link(from, member));
      back.join();
    } catch (IOException | InterruptedException e) {
      // The member is down: its peer sees the connection end, as it would without a proxy.
      return;
    } finally {
      close(client);
      close(server);
    }
  }

  /** Forwards until one side ends; a held link also holds back the end. */
  private void pump(SocketChannel from, SocketChannel to, Link link) {
    var buffer = ByteBuffer.allocate(CHUNK_BYTES);
    try {
      while (from.read(buffer) >= 0) {
        awaitPassage(link, buffer.position());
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

  private void awaitOpenQuietly(Link link) {
    try {
      awaitOpen(link);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitOpen(Link link) throws InterruptedException {
    awaitPassage(link, 0);
  }

  private void awaitPassage(Link link, int bytes) throws InterruptedException {
    lock.lock();
    try {
      var slow = slowness;
      long left = slow.nanos(link, bytes);
      while (left > 0 && slow.equals(slowness) && !closed) {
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
