package kontiki.pki.transport.internal.tcp;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/**
 * Resets the JDK's connections whose peer is dead, on Linux. The JDK offers neither {@code
 * TCP_INFO} nor a socket's descriptor, and its HTTP client does not even offer the socket. So this
 * class finds the sockets among the descriptors of the process, by the address of their peer. It
 * first searches a second after a call, which spares short commands the work. Thread-safe.
 */
public final class SocketMonitor {
  private static final long CHECK_INTERVAL_MILLIS = 500;
  private static final int CHECKS_PER_SEARCH = 2;

  /** Longer than it may take the clients of this module to connect. */
  private static final Duration SEARCH_TIME = Duration.ofSeconds(12);

  /** For each peer, the {@link System#nanoTime} until which new sockets are expected. */
  @GuardedBy("this")
  private final Map<InetSocketAddress, Long> expected = new HashMap<>();

  @GuardedBy("this")
  private boolean isScheduled;

  /** Used only by the checks, which run one after the other. */
  private final Set<LinuxSocket> sockets = new HashSet<>();

  private final PeerTimeout timeout;

  public SocketMonitor(PeerTimeout timeout) {
    this.timeout = timeout;
  }

  /** Monitors the connections to the peer that are open or about to open, until they close. */
  public synchronized void expect(InetSocketAddress peer) {
    expected.put(peer, System.nanoTime() + SEARCH_TIME.toNanos());
    if (!isScheduled) {
      isScheduled = true;
      schedule(1);
    }
  }

  private void schedule(long round) {
    var _ =
        ForkJoinPool.commonPool()
            .schedule(
                () -> Thread.startVirtualThread(() -> check(round)),
                CHECK_INTERVAL_MILLIS,
                TimeUnit.MILLISECONDS);
  }

  private void check(long round) {
    try {
      Set<InetSocketAddress> peers = round % CHECKS_PER_SEARCH == 0 ? expectedPeers() : Set.of();
      if (!peers.isEmpty()) {
        for (LinuxSocket socket : LinuxSocket.connectedTo(peers)) {
          if (sockets.add(socket)) {
            socket.enableKeepalive(timeout);
          }
        }
      }
      sockets.removeIf(this::isClosedOrReset);
    } finally {
      scheduleNext(round + 1);
    }
  }

  /** An expired peer is returned one last time, in case this process has been paused. */
  private synchronized Set<InetSocketAddress> expectedPeers() {
    Set<InetSocketAddress> peers = Set.copyOf(expected.keySet());
    long now = System.nanoTime();
    expected.values().removeIf(until -> now - until > 0);
    return peers;
  }

  private synchronized void scheduleNext(long round) {
    isScheduled = !expected.isEmpty() || !sockets.isEmpty();
    if (isScheduled) {
      schedule(round);
    }
  }

  private boolean isClosedOrReset(LinuxSocket socket) {
    Optional<TcpProgress> progress = socket.progress();
    return progress.isEmpty() || (progress.get().isPeerDead(timeout) && socket.reset());
  }
}
