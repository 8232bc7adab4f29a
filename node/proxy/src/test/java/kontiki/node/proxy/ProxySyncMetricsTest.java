package kontiki.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.orchestrator.api.value.IpFamily;
import org.junit.jupiter.api.Test;

class ProxySyncMetricsTest {
  private static final String PREFIX = "kubeproxy_sync_proxy_rules_";
  private static final String PROGRAMMING = "kubeproxy_network_programming_duration_seconds";
  private static final String IPV4 = "{ip_family=\"IPv4\"} ";

  private Instant now = Instant.ofEpochSecond(100);
  private final ProxySyncMetrics metrics = new ProxySyncMetrics(() -> now);

  @Test
  void changeStaysPendingUntilASyncSucceeds() throws IOException {
    metrics.sliceHandler().added(slice("1970-01-01T00:01:50Z"));
    assertThatIOException()
        .isThrownBy(() ->
            metrics.record(() -> {
              throw new IOException("nft failed");
            }));
    assertThat(page())
        .contains(
            PREFIX + "endpoint_changes_pending 1",
            PREFIX + "nftables_sync_failures_total" + IPV4 + 1,
            PROGRAMMING + "_count" + IPV4 + 0);

    now = Instant.ofEpochSecond(117);
    metrics.record(() -> {});
    assertThat(page())
        .contains(
            PREFIX + "endpoint_changes_pending 0",
            PREFIX + "duration_seconds_count" + IPV4 + 2,
            PREFIX + "last_timestamp_seconds" + IPV4 + 117,
            PROGRAMMING + "_sum" + IPV4 + 7);
  }

  @Test
  void ignoresOldFutureInvalidAndRepeatedTriggerTimes() throws IOException {
    for (String time : List.of("1970-01-01T00:00:01Z", "+999999999-01-01T00:00:00Z", "soon")) {
      metrics.sliceHandler().added(slice(time));
    }
    metrics.sliceHandler().updated(slice("1970-01-01T00:01:50Z"), slice("1970-01-01T00:01:50Z"));
    now = Instant.ofEpochSecond(117);
    metrics.record(() -> {});

    assertThat(page())
        .contains(PREFIX + "endpoint_changes_total 4", PROGRAMMING + "_count" + IPV4 + 0);
  }

  private static EndpointSlice slice(String triggerTime) {
    return new EndpointSliceBuilder()
        .withNewMetadata()
        .addToAnnotations("endpoints.kubernetes.io/last-change-trigger-time", triggerTime)
        .endMetadata()
        .build();
  }

  private List<String> page() {
    return new MetricsRegistry()
        .add(out -> metrics.write(out, ProxyMode.NFTABLES, List.of(IpFamily.IPV4)))
        .text()
        .lines()
        .toList();
  }
}
