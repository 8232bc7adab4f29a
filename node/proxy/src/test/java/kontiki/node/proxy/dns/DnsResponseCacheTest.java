package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class DnsResponseCacheTest {
  private static final DnsForwarders NO_UPSTREAM =
      new DnsForwarders(
          DnsSettings.NONE, LoopbackDnsServer.upstream(InstantSource.system()), Map.of());

  private final AtomicReference<ClusterDnsZone> zone =
      new AtomicReference<>(DnsFixtures.zone(DnsFixtures.WEB_SERVICE, DnsFixtures.DATABASE));
  private final DnsQueryHandler handler = new DnsQueryHandler(zone::get, () -> NO_UPSTREAM);

  private byte[] query(int id, String name) {
    DnsQuery query =
        new DnsQuery(
            0,
            DnsQuery.RECURSION_DESIRED,
            DnsName.of(name),
            DnsRecordData.A,
            DnsQuery.IN,
            Optional.empty());
    return handler.respond(DnsMessageWriter.encodeQuery(query, id), DnsTransport.UDP).orElseThrow();
  }

  @Test
  void cachesResponseUntilZoneChanges() {
    String web = "web.default.svc.cluster.local";
    byte[] first = query(1, web);
    byte[] again = query(0x0203, web);
    assertThat(again).startsWith(2, 3);
    assertThat(Arrays.copyOfRange(again, 2, again.length))
        .isEqualTo(Arrays.copyOfRange(first, 2, first.length));
    assertThat(first[3] & 0xf).isZero();

    zone.set(DnsFixtures.zone(DnsFixtures.DATABASE));
    assertThat(query(1, web)[3] & 0xf).as("NXDOMAIN").isEqualTo(3);
  }

  @Test
  void keepsRotatingMultipleAddresses() {
    String database = "db.default.svc.cluster.local";
    byte[] even = query(0, database);
    byte[] odd = query(1, database);
    assertThat(Arrays.copyOfRange(odd, 2, odd.length))
        .isNotEqualTo(Arrays.copyOfRange(even, 2, even.length));
  }
}
