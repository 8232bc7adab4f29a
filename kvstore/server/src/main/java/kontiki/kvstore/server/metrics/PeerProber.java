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
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.telemetry.Histogram;
import kontiki.kvstore.server.telemetry.PrometheusTextWriter;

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
    var unused =
        sendProbe
            .apply(member)
            .whenComplete((_, failure) ->
                peer.recordResult(failure != null, nanoTime.getAsLong() - probeSent));
  }

  void write(PrometheusTextWriter out) {
    String trips = "etcd_network_peer_round_trip_time_seconds";
    out.family(trips, "histogram", "Round-trip time of probes to a peer.");
    peers.forEach((id, peer) -> out.samples(trips, toLabel(id), peer.roundTrips));
    String failures = "etcd_network_peer_sent_failures_total";
    out.family(failures, "counter", "Number of probes to a peer that got no response.");
    peers.forEach((id, peer) -> out.sample(failures, toLabel(id), peer.failures.sum()));
    String active = "etcd_network_active_peers";
    out.family(active, "gauge", "Whether the peer responded to the last probe.");
    peers.forEach((id, peer) -> out.sample(active, peerPairLabels(id), peer.active.get() ? 1 : 0));
    String lost = "etcd_network_disconnected_peers_total";
    out.family(lost, "counter", "Number of times that a peer became unreachable.");
    peers.forEach((id, peer) -> out.sample(lost, peerPairLabels(id), peer.disconnections.sum()));
  }

  private static String toLabel(long member) {
    return "To=\"" + Long.toHexString(member) + '"';
  }

  private String peerPairLabels(long member) {
    return "Local=\"" + self + "\",Remote=\"" + Long.toHexString(member) + '"';
  }
}
