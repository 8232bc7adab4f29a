package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.metrics.MetricsRegistry;
import org.junit.jupiter.api.Test;

class DnsMetricsTest {
  private static final String WEB = "web.default.svc.cluster.local";
  private static final String SERVER = "server=\"dns://:53\"";

  private final ClusterDnsZone zone = DnsFixtures.zone(DnsFixtures.WEB_SERVICE);
  private DnsForwarders forwarders = forwardTo();
  private final DnsQueryHandler handler = new DnsQueryHandler(() -> zone, () -> forwarders);

  @Test
  void countsQueriesResponsesAndCacheUse() {
    ask(WEB, DnsRecordData.A, DnsTransport.UDP, false);
    ask(WEB, DnsRecordData.A, DnsTransport.UDP, false);
    ask("absent.default.svc.cluster.local", DnsRecordData.AAAA, DnsTransport.UDP, true);
    ask("example.test", DnsRecordData.SRV, DnsTransport.TCP, false);

    assertThat(page().lines())
        .contains(
            "coredns_dns_requests_total{family=\"1\",proto=\"udp\","
                + SERVER
                + ",type=\"A\",zone=\".\"} 2",
            "coredns_dns_requests_total{family=\"1\",proto=\"tcp\","
                + SERVER
                + ",type=\"SRV\",zone=\".\"} 1",
            "coredns_dns_request_count_total{family=\"1\",proto=\"udp\","
                + SERVER
                + ",zone=\".\"} 3",
            "coredns_dns_responses_total{rcode=\"NOERROR\"," + SERVER + ",zone=\".\"} 2",
            "coredns_dns_responses_total{rcode=\"NXDOMAIN\"," + SERVER + ",zone=\".\"} 1",
            "coredns_dns_responses_total{rcode=\"REFUSED\"," + SERVER + ",zone=\".\"} 1",
            "coredns_dns_do_requests_total{" + SERVER + ",zone=\".\"} 1",
            "coredns_dns_request_duration_seconds_count{" + SERVER + ",zone=\".\"} 4",
            "coredns_dns_request_size_bytes_sum{proto=\"tcp\"," + SERVER + ",zone=\".\"} 41",
            "coredns_cache_hits_total{" + SERVER + ",type=\"success\",zones=\".\"} 1",
            "coredns_cache_misses_total{" + SERVER + ",zones=\".\"} 3",
            "coredns_cache_entries{" + SERVER + ",type=\"denial\",zones=\".\"} 1");
  }

  @Test
  void countsHitsInTheCacheOfForwardedQueries() throws IOException {
    ClusterDnsZone external =
        new ClusterDnsZone(
            new ClusterDnsZone.Config(
                DnsName.of("test"), DnsFixtures.address("10.0.0.10"), List.of()),
            List.of(DnsFixtures.WEB_SERVICE));
    try (LoopbackDnsServer upstream = LoopbackDnsServer.start(external, forwardTo())) {
      forwarders = forwardTo(upstream.address());
      ask("web.default.svc.test", DnsRecordData.A, DnsTransport.UDP, false);
      ask("web.default.svc.test", DnsRecordData.A, DnsTransport.UDP, false);
    }

    assertThat(page().lines())
        .contains(
            "coredns_cache_hits_total{" + SERVER + ",type=\"success\",zones=\".\"} 1",
            "coredns_cache_misses_total{" + SERVER + ",zones=\".\"} 1",
            "coredns_cache_entries{" + SERVER + ",type=\"success\",zones=\".\"} 1");
  }

  @Test
  void unusualNamesAndTypesAddNoSeries() {
    long series = page().lines().count();
    for (int type = 1_000; type < 3_000; type++) {
      ask("n" + type + ".cluster.local", type, DnsTransport.UDP, false);
    }

    assertThat(page()).hasLineCount((int) series).contains("type=\"other\",zone=\".\"} 2000\n");
  }

  private static DnsForwarders forwardTo(InetSocketAddress... servers) {
    return new DnsForwarders(
        DnsSettings.NONE, LoopbackDnsServer.upstream(() -> Instant.EPOCH, servers), Map.of());
  }

  private void ask(String name, int type, DnsTransport transport, boolean dnssecOk) {
    DnsQuery query =
        new DnsQuery(
            0,
            DnsQuery.RECURSION_DESIRED,
            DnsName.of(name),
            type,
            DnsQuery.IN,
            Optional.of(new DnsQuery.Edns(1232, 0, dnssecOk)));
    assertThat(handler.respond(DnsMessageWriter.encodeQuery(query, 1), transport)).isPresent();
  }

  private String page() {
    return new MetricsRegistry()
        .add(out -> handler.writeMetrics(out, DnsFixtures.ZONE_CONFIG.server()))
        .text();
  }
}
