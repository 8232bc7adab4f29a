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
import kontiki.kvstore.server.telemetry.MetricsText;

/**
 * Periodically probes every other member over the peer connection and records the round-trip time
 * or the failure. Followers probe too, so every member reports its connectivity to every peer.
 * Thread-safe; only one thread calls {@link #tick}.
 */
public final class PeerProbe {
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final String self;
  private final Supplier<Set<Long>> members;
  private final LongFunction<CompletableFuture<ByteBuffer>> question;
  private final LongSupplier nanoTime;
  private final Map<Long, Peer> peers = new ConcurrentSkipListMap<>(Long::compareUnsigned);
  private boolean begun;
  private long lastNanos;

  private static final class Peer {
    private final Histogram roundTrips = Histogram.seconds(Histogram.doubling(0.0001, 16));
    private final LongAdder failures = new LongAdder();
    private final LongAdder disconnections = new LongAdder();
    private final AtomicBoolean asked = new AtomicBoolean();
    private final AtomicBoolean active = new AtomicBoolean();

    void answered(boolean failed, long nanos) {
      asked.set(false);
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
   * @param question probes the member with the given ID; completes exceptionally if there is no
   *     response
   * @param nanoTime a monotonic clock, such as {@link System#nanoTime}
   */
  PeerProbe(
      long self,
      Supplier<Set<Long>> members,
      LongFunction<CompletableFuture<ByteBuffer>> question,
      LongSupplier nanoTime) {
    this.self = Long.toHexString(self);
    this.members = members;
    this.question = question;
    this.nanoTime = nanoTime;
  }

  /** Creates a prober for the members of the node's Raft group. */
  public static PeerProbe of(RaftNode node) {
    return new PeerProbe(
        node.role().self(),
        () -> node.members().view().all(),
        member -> node.ask(member, new PeerMessage.Term()),
        System::nanoTime);
  }

  /** Probes the peers if the interval has elapsed. */
  public void tick() {
    long now = nanoTime.getAsLong();
    if (begun && now - lastNanos < INTERVAL_NANOS) {
      return;
    }
    begun = true;
    lastNanos = now;
    Set<Long> all = members.get();
    peers.keySet().retainAll(all);
    for (long member : all) {
      if (!Long.toHexString(member).equals(self)) {
        ask(member, peers.computeIfAbsent(member, _ -> new Peer()));
      }
    }
  }

  private void ask(long member, Peer peer) {
    if (!peer.asked.compareAndSet(false, true)) {
      return;
    }
    long asked = nanoTime.getAsLong();
    var unused =
        question
            .apply(member)
            .whenComplete(
                (_, failure) -> peer.answered(failure != null, nanoTime.getAsLong() - asked));
  }

  void write(MetricsText out) {
    String trips = "etcd_network_peer_round_trip_time_seconds";
    out.family(trips, "histogram", "Round-trip time of probes to a peer.");
    peers.forEach((id, peer) -> out.samples(trips, to(id), peer.roundTrips));
    String failures = "etcd_network_peer_sent_failures_total";
    out.family(failures, "counter", "Number of probes to a peer that got no response.");
    peers.forEach((id, peer) -> out.sample(failures, to(id), peer.failures.sum()));
    String active = "etcd_network_active_peers";
    out.family(active, "gauge", "Whether the peer responded to the last probe.");
    peers.forEach((id, peer) -> out.sample(active, between(id), peer.active.get() ? 1 : 0));
    String lost = "etcd_network_disconnected_peers_total";
    out.family(lost, "counter", "Number of times that a peer became unreachable.");
    peers.forEach((id, peer) -> out.sample(lost, between(id), peer.disconnections.sum()));
  }

  private static String to(long member) {
    return "To=\"" + Long.toHexString(member) + '"';
  }

  private String between(long member) {
    return "Local=\"" + self + "\",Remote=\"" + Long.toHexString(member) + '"';
  }
}
