package kontiki.kvstore.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KvTopMetricsTest {
  private static final String PAGE =
      """
      # TYPE grpc_server_started_total counter
      grpc_server_started_total{grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 3
      grpc_server_started_total{grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"} 4
      grpc_server_started_total{grpc_method="Status",grpc_service="etcdserverpb.Maintenance"} 100
      etcd_mvcc_put_total 1.5e+06
      etcd_debugging_mvcc_watcher_total 12
      grpc_server_handling_seconds_bucket{grpc_method="Put",grpc_service="etcdserverpb.KV",le="0.005"} 2
      grpc_server_handling_seconds_bucket{grpc_method="Put",grpc_service="etcdserverpb.KV",le="+Inf"} 3
      grpc_server_handling_seconds_bucket{grpc_method="Range",grpc_service="etcdserverpb.KV",le="0.005"} 4
      grpc_server_handling_seconds_bucket{grpc_method="Range",grpc_service="etcdserverpb.KV",le="+Inf"} 4
      etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 9
      something_else{a="b"} not-a-number

      """;

  @Test
  void sumsKvRequestMetrics() {
    KvTopMetrics scrape = KvTopMetrics.parse(PAGE);
    assertThat(scrape.requests()).isEqualTo(7);
    assertThat(scrape.puts()).isEqualTo(1_500_000);
    assertThat(scrape.watchers()).isEqualTo(12);
    assertThat(scrape.requestBuckets())
        .isEqualTo(new TreeMap<>(Map.of(0.005, 6.0, Double.POSITIVE_INFINITY, 7.0)));
    assertThat(scrape.fsyncBuckets()).containsOnlyKeys(0.001);
  }

  @Test
  void computesQuantileBetweenTwoScrapes() {
    var before = buckets(1000, 1000, 1000);
    assertThat(KvTopMetrics.quantile(0.99, before, buckets(1099, 1100, 1100))).isEqualTo(1);
    assertThat(KvTopMetrics.quantile(0.99, before, buckets(1098, 1100, 1100))).isEqualTo(2);
    assertThat(KvTopMetrics.quantile(0.99, before, buckets(1000, 1000, 1001)))
        .isEqualTo(Double.POSITIVE_INFINITY);
    assertThat(KvTopMetrics.quantile(0.99, before, before)).isNaN();
    assertThat(KvTopMetrics.quantile(0.99, new TreeMap<>(), new TreeMap<>())).isNaN();
  }

  private static TreeMap<Double, Double> buckets(double one, double two, double all) {
    return new TreeMap<>(Map.of(1.0, one, 2.0, two, Double.POSITIVE_INFINITY, all));
  }
}
