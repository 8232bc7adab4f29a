package kontiki.node.proxy.dns;

import static kontiki.node.proxy.dns.Names.address;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import kontiki.node.proxy.dns.Answer.Code;
import kontiki.node.proxy.dns.DnsData.Address;
import kontiki.node.proxy.dns.DnsData.Alias;
import kontiki.node.proxy.dns.DnsData.Authority;
import kontiki.node.proxy.dns.DnsData.Location;
import kontiki.node.proxy.dns.DnsData.Pointer;
import kontiki.node.proxy.dns.DnsData.Text;
import kontiki.node.proxy.dns.ServiceNames.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the records of the Kubernetes DNS specification, and negative responses. */
class ZoneTest {

  private static final Zone ZONE =
      Names.zone(
          Names.WEB_SERVICE,
          Names.DATABASE,
          Names.headless("empty"),
          Names.external("near", "web.default.svc.cluster.local"),
          Names.external("far", "www.example.com"),
          Names.external("loop", "loop.default.svc.cluster.local"));

  private static Answer ask(String name, int type) {
    return ZONE.answer(DnsName.of(name), type).orElseThrow();
  }

  private static List<DnsData> data(String name, int type) {
    Answer answer = ask(name, type);
    assertThat(answer.code()).isEqualTo(Code.NOERROR);
    assertThat(answer.answers()).allMatch(record -> record.seconds() == 5);
    return answer.answers().stream().map(DnsRecord::data).toList();
  }

  private static Address at(String address) {
    return new Address(address(address));
  }

  @Test
  void theSchemaHasAVersion() {
    assertThat(data("dns-version.cluster.local", DnsData.TXT)).containsExactly(new Text("1.1.0"));
  }

  @Test
  void aServiceHasItsAddressesWhateverTheCaseOfTheQuestion() {
    assertThat(data("web.default.svc.cluster.local", DnsData.A)).containsExactly(at("10.96.0.80"));
    assertThat(data("web.default.svc.cluster.local", DnsData.AAAA)).containsExactly(at("fd00::80"));
    DnsName asked = DnsName.of("WEB.Default.svc.CLUSTER.local");
    assertThat(ZONE.answer(asked, DnsData.A).orElseThrow().answers())
        .extracting(DnsRecord::name)
        .containsExactly(asked);
  }

  @Test
  void aNamedPortIsFoundWithTheServicesAddress() {
    DnsName web = DnsName.of("web.default.svc.cluster.local");
    assertThat(data("_http._tcp.web.default.svc.cluster.local", DnsData.SRV))
        .containsExactly(new Location(0, 100, 80, web));
    assertThat(ask("_http._tcp.web.default.svc.cluster.local", DnsData.SRV).additional())
        .extracting(DnsRecord::data)
        .containsExactly(at("10.96.0.80"), at("fd00::80"));
  }

  @Test
  void aHeadlessServiceHasTheAddressesAndPortsOfItsEndpoints() {
    assertThat(data("db.default.svc.cluster.local", DnsData.A))
        .containsExactly(at("10.244.1.2"), at("10.244.2.2"));
    assertThat(data("db-1.db.default.svc.cluster.local", DnsData.A))
        .containsExactly(at("10.244.2.2"));
    assertThat(data("_http._tcp.db.default.svc.cluster.local", DnsData.SRV))
        .containsExactly(
            new Location(0, 100, 8080, DnsName.of("db-0.db.default.svc.cluster.local")),
            new Location(0, 100, 8080, DnsName.of("db-1.db.default.svc.cluster.local")));
  }

  @Test
  void anEndpointWithoutAHostnameHasOneMadeFromItsAddress() {
    assertThat(data("10-244-1-9.web.default.svc.cluster.local", DnsData.A))
        .containsExactly(at("10.244.1.9"));
  }

  @Test
  void oneHostnameMayHaveSeveralAddresses() {
    Zone zone =
        Names.zone(
            Names.headless(
                "db",
                new Host("a", address("10.244.1.2"), List.of()),
                new Host("a", address("10.244.1.3"), List.of())));
    assertThat(
            zone.answer(DnsName.of("a.db.default.svc.cluster.local"), DnsData.A)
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
  void anAddressHasTheNameOfWhatHasIt(String name, String target) {
    assertThat(data(name, DnsData.PTR)).containsExactly(new Pointer(DnsName.of(target)));
  }

  @Test
  void anExternalNameIsFollowedAsFarAsTheZoneGoes() {
    assertThat(data("near.default.svc.cluster.local", DnsData.A))
        .containsExactly(new Alias(DnsName.of("web.default.svc.cluster.local")), at("10.96.0.80"));
    Answer far = ask("far.default.svc.cluster.local", DnsData.A);
    assertThat(far.answers())
        .extracting(DnsRecord::data)
        .containsExactly(new Alias(DnsName.of("www.example.com")));
    assertThat(far.elsewhere()).contains(DnsName.of("www.example.com"));
    assertThat(ask("far.default.svc.cluster.local", DnsData.CNAME).elsewhere()).isEmpty();
    assertThat(ask("loop.default.svc.cluster.local", DnsData.A).code()).isEqualTo(Code.SERVFAIL);
  }

  @Test
  void anyAddressIsAPod() {
    assertThat(data("10-244-1-2.default.pod.cluster.local", DnsData.A))
        .containsExactly(at("10.244.1.2"));
    assertThat(data("fd00--7.default.pod.cluster.local", DnsData.AAAA))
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
  void whatDoesNotExistIsDenied(String name) {
    assertNegative(ask(name, DnsData.A), Code.NXDOMAIN);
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
    "_http._tcp.web.default.svc.cluster.local, A",
    "10-244-1-2.default.pod.cluster.local, AAAA",
    "80.0.96.10.in-addr.arpa, A",
  })
  void whatExistsWithoutSuchARecordIsNotDenied(String name, String type) throws Exception {
    int number = DnsData.class.getField(type).getInt(null);
    assertNegative(ask(name, number), Code.NOERROR);
  }

  private static void assertNegative(Answer answer, Code code) {
    assertThat(answer.code()).isEqualTo(code);
    assertThat(answer.answers()).isEmpty();
    assertThat(answer.authority())
        .singleElement()
        .satisfies(start -> {
          assertThat(start.data())
              .isInstanceOfSatisfying(
                  Authority.class, soa -> assertThat(soa.negativeSeconds()).isEqualTo(5));
          assertThat(start.seconds()).isEqualTo(5);
        });
  }

  @ParameterizedTest
  @CsvSource({"example.com", "local", "mycluster.local", "1.1.1.1.in-addr.arpa", "10.in-addr.arpa"})
  void otherNamesAreNotOurs(String name) {
    assertThat(ZONE.answer(DnsName.of(name), DnsData.A)).isEqualTo(Optional.empty());
  }

  @Test
  void theZoneSaysWhoAnswersForIt() {
    assertThat(data("ns.dns.cluster.local", DnsData.A)).containsExactly(at("10.96.0.10"));
    assertThat(ask("cluster.local", DnsData.NS).additional())
        .extracting(DnsRecord::data)
        .containsExactly(at("10.96.0.10"));
    assertThat(ask("cluster.local", DnsData.SOA).answers()).hasSize(1);
  }

  @Test
  void aQuestionCostsLittleHoweverManyEndpointsThereAre() {
    Host[] hosts =
        IntStream.range(0, 20_000)
            .mapToObj(i -> {
              InetAddress address = address("10.244." + i / 256 + "." + i % 256);
              return new Host("h" + i, address, Names.DATABASE.hosts().getFirst().ports());
            })
            .toArray(Host[]::new);
    Answer answer =
        Names.zone(Names.headless("big", hosts))
            .answer(DnsName.of("_http._tcp.big.default.svc.cluster.local"), DnsData.SRV)
            .orElseThrow();
    assertThat(answer.answers()).hasSize(20_000);
    assertThat(answer.additional()).as("those that would fit").hasSize(32);
  }

  @Test
  void aDomainThatLeavesNoRoomIsRefused() {
    DnsName tooLong = DnsName.of("a".repeat(60));
    InetAddress server = address("10.96.0.10");
    assertThatThrownBy(() -> new Zone.Place(tooLong, server, List.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static List<DnsData> data(Zone zone, String name, int type) {
    return zone.answer(DnsName.of(name), type).orElseThrow().answers().stream()
        .map(DnsRecord::data)
        .toList();
  }

  private static DnsData srv(int port, String name) {
    return new DnsData.Location(0, 100, port, DnsName.of(name + ".default.svc.cluster.local"));
  }

  @Test
  void theNameOfAServiceHasSrvRecordsForAllItsPorts() {
    ServiceNames portless =
        Names.headless("peers", new Host("p-0", Names.address("10.244.1.5"), List.of()));
    Zone all = Names.zone(Names.WEB_SERVICE, Names.DATABASE, portless);
    assertThat(data(all, "web.default.svc.cluster.local", DnsData.SRV))
        .containsExactly(srv(80, "web"), srv(53, "web"));
    assertThat(data(all, "db.default.svc.cluster.local", DnsData.SRV))
        .containsExactly(srv(8080, "db-0.db"), srv(8080, "db-1.db"));
    assertThat(data(all, "peers.default.svc.cluster.local", DnsData.SRV))
        .containsExactly(srv(0, "p-0.peers"));
  }

  private static ServiceNames claiming(String namespace, String created, boolean isPod) {
    Host host = new Host("h", Names.address("10.244.1.5"), List.of(), isPod);
    return new ServiceNames(
        namespace, "s", List.of(), Optional.empty(), List.of(), List.of(host), created);
  }

  @Test
  void anotherNamespaceCannotChangeAReverseRecord() {
    DnsData owner = new DnsData.Pointer(DnsName.of("h.s.owner.svc.cluster.local"));
    String name = "5.1.244.10.in-addr.arpa";
    assertThat(
            data(
                Names.zone(claiming("a", "1", false), claiming("owner", "2", true)),
                name,
                DnsData.PTR))
        .containsExactly(owner);
    assertThat(
            data(
                Names.zone(claiming("a", "2", false), claiming("owner", "1", false)),
                name,
                DnsData.PTR))
        .containsExactly(owner);
  }
}
