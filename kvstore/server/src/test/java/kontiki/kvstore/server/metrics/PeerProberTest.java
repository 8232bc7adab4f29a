package kontiki.kvstore.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.base.metrics.MetricNumbers;
import kontiki.base.metrics.MetricsWriter;
import org.junit.jupiter.api.Test;

class PeerProberTest {
  private static final String BETWEEN = "{Local=\"a\",Remote=\"b\"} ";

  private final Deque<CompletableFuture<ByteBuffer>> probes = new ArrayDeque<>();
  private Set<Long> members = Set.of(10L, 11L);
  private long now;
  private final PeerProber probe = new PeerProber(10, () -> members, this::sendProbe, () -> now);

  private CompletableFuture<ByteBuffer> sendProbe(long member) {
    assertThat(member).isEqualTo(11);
    probes.add(new CompletableFuture<>());
    return probes.getLast();
  }

  private String text() {
    MetricsWriter text = new MetricsWriter();
    probe.write(text);
    return MetricNumbers.withPlainValues(MetricNumbers.withGoBounds(text.text()));
  }

  @Test
  void probesPeerOncePerIntervalAndRecordsRoundTrip() {
    probe.tick();
    probe.tick();
    assertThat(probes).hasSize(1);
    now += TimeUnit.MILLISECONDS.toNanos(1);
    probes.remove().complete(ByteBuffer.allocate(0));
    assertThat(text())
        .contains(
            "etcd_network_peer_round_trip_time_seconds_bucket{To=\"b\",le=\"0.0008\"} 0\n",
            "etcd_network_peer_round_trip_time_seconds_bucket{To=\"b\",le=\"0.0016\"} 1\n",
            "etcd_network_peer_sent_failures_total{To=\"b\"} 0\n",
            "etcd_network_active_peers" + BETWEEN + "1\n");
    now += PeerProber.INTERVAL_NANOS;
    probe.tick();
    assertThat(probes).hasSize(1);
  }

  @Test
  void countsDisconnectionOnce() {
    probe.tick();
    probes.remove().complete(ByteBuffer.allocate(0));
    for (int i = 0; i < 3; i++) {
      now += PeerProber.INTERVAL_NANOS;
      probe.tick();
      probes.remove().completeExceptionally(new IllegalStateException("down"));
    }
    assertThat(text())
        .contains(
            "etcd_network_peer_round_trip_time_seconds_count{To=\"b\"} 1\n",
            "etcd_network_peer_sent_failures_total{To=\"b\"} 3\n",
            "etcd_network_active_peers" + BETWEEN + "0\n",
            "etcd_network_disconnected_peers_total" + BETWEEN + "1\n");
  }

  @Test
  void forgetsRemovedMember() {
    probe.tick();
    members = Set.of(10L);
    now += PeerProber.INTERVAL_NANOS;
    probe.tick();
    assertThat(text()).doesNotContain("\"b\"");
  }
}
