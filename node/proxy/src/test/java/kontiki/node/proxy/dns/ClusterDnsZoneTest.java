package kontiki.node.proxy.dns;

import static kontiki.node.proxy.dns.DnsFixtures.address;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import kontiki.node.proxy.dns.DnsRecordData.Address;
import kontiki.node.proxy.dns.DnsRecordData.Cname;
import kontiki.node.proxy.dns.DnsRecordData.Ptr;
import kontiki.node.proxy.dns.DnsRecordData.Soa;
import kontiki.node.proxy.dns.DnsRecordData.Srv;
import kontiki.node.proxy.dns.DnsRecordData.Text;
import kontiki.node.proxy.dns.DnsResponse.Code;
import kontiki.node.proxy.dns.ServiceDnsInfo.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the records of the Kubernetes DNS specification, and negative responses. */
class ClusterDnsZoneTest {

  private static final ClusterDnsZone ZONE =
      DnsFixtures.zone(
          DnsFixtures.WEB_SERVICE,
          DnsFixtures.DATABASE,
          DnsFixtures.headless("empty"),
          DnsFixtures.external("near", "web.default.svc.cluster.local"),
          DnsFixtures.external("far", "www.example.com"),
          DnsFixtures.external("loop", "loop.default.svc.cluster.local"));

  private static DnsResponse lookup(String name, int type) {
    return ZONE.lookup(DnsName.of(name), type).orElseThrow();
  }

  private static List<DnsRecordData> data(String name, int type) {
    DnsResponse answer = lookup(name, type);
    assertThat(answer.code()).isEqualTo(Code.NOERROR);
    assertThat(answer.answers()).allMatch(record -> record.ttlSeconds() == 5);
    return answer.answers().stream().map(DnsRecord::data).toList();
  }

  private static Address at(String address) {
    return new Address(address(address));
  }

  @Test
  void servesSchemaVersion() {
    assertThat(data("dns-version.cluster.local", DnsRecordData.TXT))
        .containsExactly(new Text("1.1.0"));
  }

  @Test
  void resolvesServiceCaseInsensitively() {
    assertThat(data("web.default.svc.cluster.local", DnsRecordData.A))
        .containsExactly(at("10.96.0.80"));
    assertThat(data("web.default.svc.cluster.local", DnsRecordData.AAAA))
        .containsExactly(at("fd00::80"));
    DnsName asked = DnsName.of("WEB.Default.svc.CLUSTER.local");
    assertThat(ZONE.lookup(asked, DnsRecordData.A).orElseThrow().answers())
        .extracting(DnsRecord::name)
        .containsExactly(asked);
  }

  @Test
  void portsHaveAddressesAndEndpointsHaveSrvRecords() {
    assertThat(data("_http._tcp.web.default.svc.cluster.local", DnsRecordData.A))
        .containsExactly(at("10.96.0.80"));
    assertThat(data("_http._tcp.db.default.svc.cluster.local", DnsRecordData.A))
        .containsExactly(at("10.244.1.2"), at("10.244.2.2"));
    assertThat(data("db-1.db.default.svc.cluster.local", DnsRecordData.SRV))
        .containsExactly(new Srv(0, 100, 8080, DnsName.of("db-1.db.default.svc.cluster.local")));
  }

  @Test
  void srvResponseIncludesServiceAddress() {
    DnsName web = DnsName.of("web.default.svc.cluster.local");
    assertThat(data("_http._tcp.web.default.svc.cluster.local", DnsRecordData.SRV))
        .containsExactly(new Srv(0, 100, 80, web));
    assertThat(lookup("_http._tcp.web.default.svc.cluster.local", DnsRecordData.SRV).additional())
        .extracting(DnsRecord::data)
        .containsExactly(at("10.96.0.80"), at("fd00::80"));
  }

  @Test
  void headlessServiceResolvesToEndpoints() {
    assertThat(data("db.default.svc.cluster.local", DnsRecordData.A))
        .containsExactly(at("10.244.1.2"), at("10.244.2.2"));
    assertThat(data("db-1.db.default.svc.cluster.local", DnsRecordData.A))
        .containsExactly(at("10.244.2.2"));
    assertThat(data("_http._tcp.db.default.svc.cluster.local", DnsRecordData.SRV))
        .containsExactly(
            new Srv(0, 100, 8080, DnsName.of("db-0.db.default.svc.cluster.local")),
            new Srv(0, 100, 8080, DnsName.of("db-1.db.default.svc.cluster.local")));
  }

  @Test
  void derivesMissingHostnameFromAddress() {
    assertThat(data("10-244-1-9.web.default.svc.cluster.local", DnsRecordData.A))
        .containsExactly(at("10.244.1.9"));
  }

  @Test
  void hostnameMayHaveSeveralAddresses() {
    ClusterDnsZone zone =
        DnsFixtures.zone(
            DnsFixtures.headless(
                "db",
                new Host("a", address("10.244.1.2"), List.of(), false),
                new Host("a", address("10.244.1.3"), List.of(), false)));
    assertThat(
            zone.lookup(DnsName.of("a.db.default.svc.cluster.local"), DnsRecordData.A)
                .orElseThrow()
                .answers())
        .hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "80.0.96.10.in-addr.arpa, web.default.svc.cluster.local",
    "2.1.244.10.in-addr.arpa, db-0.db.default.svc.cluster.local",
    "0.8.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa,"
        + " web.default.svc.cluster.local",
  })
  void resolvesReverseLookups(String name, String target) {
    assertThat(data(name, DnsRecordData.PTR)).containsExactly(new Ptr(DnsName.of(target)));
  }

  @Test
  void followsExternalNameWithinZone() {
    assertThat(data("near.default.svc.cluster.local", DnsRecordData.A))
        .containsExactly(new Cname(DnsName.of("web.default.svc.cluster.local")), at("10.96.0.80"));
    DnsResponse far = lookup("far.default.svc.cluster.local", DnsRecordData.A);
    assertThat(far.answers())
        .extracting(DnsRecord::data)
        .containsExactly(new Cname(DnsName.of("www.example.com")));
    assertThat(far.externalTarget()).contains(DnsName.of("www.example.com"));
    assertThat(lookup("far.default.svc.cluster.local", DnsRecordData.CNAME).externalTarget())
        .isEmpty();
    assertThat(lookup("loop.default.svc.cluster.local", DnsRecordData.A).code())
        .isEqualTo(Code.SERVFAIL);
  }

  @Test
  void resolvesAnyPodAddress() {
    assertThat(data("10-244-1-2.default.pod.cluster.local", DnsRecordData.A))
        .containsExactly(at("10.244.1.2"));
    assertThat(data("fd00--7.default.pod.cluster.local", DnsRecordData.AAAA))
        .containsExactly(at("fd00::7"));
  }

  @ParameterizedTest
  @CsvSource({
    "none.default.svc.cluster.local",
    "web.none.svc.cluster.local",
    "none.svc.cluster.local",
    "empty.default.svc.cluster.local",
    "_none._tcp.web.default.svc.cluster.local",
    "_http._udp.web.default.svc.cluster.local",
    "_._udp.web.default.svc.cluster.local",
    "_udp.web.default.svc.cluster.local",
    "none.db.default.svc.cluster.local",
    "a.b.c.web.default.svc.cluster.local",
    "10-244-1-256.default.pod.cluster.local",
    "10-244-1.default.pod.cluster.local",
    "web.default.pod.cluster.local",
    "web.default.cluster.local",
    "web.cluster.local",
    "81.0.96.10.in-addr.arpa",
    "3.1.244.10.in-addr.arpa",
  })
  void unknownNameReturnsNxdomain(String name) {
    assertNegative(lookup(name, DnsRecordData.A), Code.NXDOMAIN);
  }

  @ParameterizedTest
  @CsvSource({
    "cluster.local, A",
    "svc.cluster.local, A",
    "pod.cluster.local, A",
    "default.svc.cluster.local, A",
    "default.pod.cluster.local, A",
    "dns.cluster.local, A",
    "dns-version.cluster.local, A",
    "db.default.svc.cluster.local, AAAA",
    "web.default.svc.cluster.local, TXT",
    "_tcp.web.default.svc.cluster.local, TXT",
    "_tcp.db.default.svc.cluster.local, SRV",
    "_http._tcp.web.default.svc.cluster.local, TXT",
    "10-244-1-2.default.pod.cluster.local, AAAA",
    "80.0.96.10.in-addr.arpa, A",
  })
  void missingRecordTypeReturnsNoData(String name, String type) throws Exception {
    int number = DnsRecordData.class.getField(type).getInt(null);
    assertNegative(lookup(name, number), Code.NOERROR);
  }

  private static void assertNegative(DnsResponse answer, Code code) {
    assertThat(answer.code()).isEqualTo(code);
    assertThat(answer.answers()).isEmpty();
    assertThat(answer.authority())
        .singleElement()
        .satisfies(start -> {
          assertThat(start.data())
              .isInstanceOfSatisfying(
                  Soa.class, soa -> assertThat(soa.negativeTtlSeconds()).isEqualTo(5));
          assertThat(start.ttlSeconds()).isEqualTo(5);
        });
  }

  @ParameterizedTest
  @CsvSource({"example.com", "local", "mycluster.local", "1.1.1.1.in-addr.arpa", "10.in-addr.arpa"})
  void ignoresNamesOutsideZone(String name) {
    assertThat(ZONE.lookup(DnsName.of(name), DnsRecordData.A)).isEqualTo(Optional.empty());
  }

  @Test
  void servesSoaAndNsRecords() {
    assertThat(data("ns.dns.cluster.local", DnsRecordData.A)).containsExactly(at("10.96.0.10"));
    assertThat(lookup("cluster.local", DnsRecordData.NS).additional())
        .extracting(DnsRecord::data)
        .containsExactly(at("10.96.0.10"));
    assertThat(lookup("cluster.local", DnsRecordData.SOA).answers()).hasSize(1);
  }

  @Test
  void lookupIsCheapWithManyEndpoints() {
    Host[] hosts =
        IntStream.range(0, 20_000)
            .mapToObj(i -> {
              InetAddress address = address("10.244." + i / 256 + "." + i % 256);
              return new Host(
                  "h" + i, address, DnsFixtures.DATABASE.hosts().getFirst().ports(), false);
            })
            .toArray(Host[]::new);
    DnsResponse answer =
        DnsFixtures.zone(DnsFixtures.headless("big", hosts))
            .lookup(DnsName.of("_http._tcp.big.default.svc.cluster.local"), DnsRecordData.SRV)
            .orElseThrow();
    assertThat(answer.answers()).hasSize(20_000);
    assertThat(answer.additional()).as("only the additional records that fit").hasSize(32);
  }

  @Test
  void rejectsTooLongClusterDomain() {
    DnsName tooLong = DnsName.of("a".repeat(60));
    InetAddress server = address("10.96.0.10");
    assertThatThrownBy(() -> new ClusterDnsZone.Config(tooLong, server, List.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static List<DnsRecordData> data(ClusterDnsZone zone, String name, int type) {
    return zone.lookup(DnsName.of(name), type).orElseThrow().answers().stream()
        .map(DnsRecord::data)
        .toList();
  }

  private static DnsRecordData srv(int port, String name) {
    return new DnsRecordData.Srv(0, 100, port, DnsName.of(name + ".default.svc.cluster.local"));
  }

  @Test
  void serviceNameHasSrvRecordsForAllPorts() {
    ServiceDnsInfo portless =
        DnsFixtures.headless(
            "peers", new Host("p-0", DnsFixtures.address("10.244.1.5"), List.of(), false));
    ClusterDnsZone all = DnsFixtures.zone(DnsFixtures.WEB_SERVICE, DnsFixtures.DATABASE, portless);
    assertThat(data(all, "web.default.svc.cluster.local", DnsRecordData.SRV))
        .containsExactly(srv(80, "web"), srv(53, "web"));
    assertThat(data(all, "db.default.svc.cluster.local", DnsRecordData.SRV))
        .containsExactly(srv(8080, "db-0.db"), srv(8080, "db-1.db"));
    assertThat(data(all, "peers.default.svc.cluster.local", DnsRecordData.SRV))
        .containsExactly(srv(0, "p-0.peers"));
  }

  private static ServiceDnsInfo claiming(String namespace, String created, boolean isPod) {
    Host host = new Host("h", DnsFixtures.address("10.244.1.5"), List.of(), isPod);
    return new ServiceDnsInfo(
        namespace,
        "s",
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(host),
        created,
        Optional.empty(),
        List.of());
  }

  @Test
  void otherNamespaceCannotChangePtrRecord() {
    DnsRecordData owner = new DnsRecordData.Ptr(DnsName.of("h.s.owner.svc.cluster.local"));
    String name = "5.1.244.10.in-addr.arpa";
    assertThat(
            data(
                DnsFixtures.zone(claiming("a", "1", false), claiming("owner", "2", true)),
                name,
                DnsRecordData.PTR))
        .containsExactly(owner);
    assertThat(
            data(
                DnsFixtures.zone(claiming("a", "2", false), claiming("owner", "1", false)),
                name,
                DnsRecordData.PTR))
        .containsExactly(owner);
  }
}
