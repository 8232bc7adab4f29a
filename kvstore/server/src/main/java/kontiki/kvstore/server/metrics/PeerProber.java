package kontiki.kvstore.server.metrics;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;

/**
 * Periodically probes every other member over the peer connection and records the round-trip time
 * or the failure. Followers probe too, so every member reports its connectivity to every peer.
 * Thread-safe; only one thread calls {@link #tick}.
 */
public final class PeerProber {
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final String self;
  private final Supplier<Set<Long>> members;
  private final LongFunction<CompletableFuture<ByteBuffer>> sendProbe;
  private final LongSupplier nanoTime;
  private final Map<Long, PeerStats> peers = new ConcurrentSkipListMap<>(Long::compareUnsigned);
  private boolean started;
  private long lastNanos;

  private static final class PeerStats {
    private final Histogram roundTrips =
        Histogram.seconds(Histogram.exponentialBuckets(0.0001, 16));
    private final LongAdder failures = new LongAdder();
    private final LongAdder disconnections = new LongAdder();
    private final AtomicBoolean probeSent = new AtomicBoolean();
    private final AtomicBoolean active = new AtomicBoolean();

    void recordResult(boolean failed, long nanos) {
      probeSent.set(false);
      if (!failed) {
        roundTrips.record(nanos);
        active.set(true);
      } else {
        failures.increment();
        if (active.getAndSet(false)) {
          disconnections.increment();
        }
      }
    }
  }

  /**
   * @param members all members, including this one
   * @param sendProbe probes the member with the given ID; completes exceptionally if there is no
   *     response
   * @param nanoTime a monotonic clock, such as {@link System#nanoTime}
   */
  PeerProber(
      long self,
      Supplier<Set<Long>> members,
      LongFunction<CompletableFuture<ByteBuffer>> sendProbe,
      LongSupplier nanoTime) {
    this.self = Long.toHexString(self);
    this.members = members;
    this.sendProbe = sendProbe;
    this.nanoTime = nanoTime;
  }

  /** Creates a prober for the members of the node's Raft group. */
  public static PeerProber of(RaftNode node) {
    return new PeerProber(
        node.role().self(),
        () -> node.members().view().all(),
        member -> node.request(member, new PeerMessage.GetTerm()),
        System::nanoTime);
  }

  /** Probes the peers if the interval has elapsed. */
  public void tick() {
    long now = nanoTime.getAsLong();
    if (started && now - lastNanos < INTERVAL_NANOS) {
      return;
    }
    started = true;
    lastNanos = now;
    Set<Long> all = members.get();
    peers.keySet().retainAll(all);
    for (long member : all) {
      if (!Long.toHexString(member).equals(self)) {
        probe(member, peers.computeIfAbsent(member, _ -> new PeerStats()));
      }
    }
  }

  private void probe(long member, PeerStats peer) {
    if (!peer.probeSent.compareAndSet(false, true)) {
      return;
    }
    long probeSent = nanoTime.getAsLong();
    var _ =
        sendProbe
            .apply(member)
            .whenComplete((_, failure) ->
                peer.recordResult(failure != null, nanoTime.getAsLong() - probeSent));
  }

  void write(MetricsWriter out) {
    Family known = out.gauge("etcd_network_known_peers", "1 for each member of the cluster.");
    members
        .get()
        .forEach(member -> known.sample(1, "Local", self, "Remote", Long.toHexString(member)));
    Family failures =
        out.counter(
            "etcd_network_peer_sent_failures_total",
            "Number of probes to a peer that got no response.");
    Family active =
        out.gauge("etcd_network_active_peers", "Whether the peer responded to the last probe.");
    Family lost =
        out.counter(
            "etcd_network_disconnected_peers_total",
            "Number of times that a peer became unreachable.");
    peers.forEach((member, peer) -> {
      String id = Long.toHexString(member);
      out.histogram(
          "etcd_network_peer_round_trip_time_seconds",
          "Round-trip time of probes to a peer.",
          peer.roundTrips,
          "To",
          id);
      failures.sample(peer.failures.sum(), "To", id);
      active.sample(peer.active.get() ? 1 : 0, "Local", self, "Remote", id);
      lost.sample(peer.disconnections.sum(), "Local", self, "Remote", id);
    });
  }
}
