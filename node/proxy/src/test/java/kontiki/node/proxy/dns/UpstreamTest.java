package kontiki.node.proxy.dns;

import static kontiki.node.proxy.dns.Names.address;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import kontiki.node.proxy.dns.ServiceNames.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests forwarding to an upstream server that serves the zone example.com. */
class UpstreamTest {

  private static final String WEB = "web.default.svc.example.com";

  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
  private LoopbackServer other;
  private LoopbackServer server;

  @BeforeEach
  void start() throws IOException {
    Host[] hosts =
        IntStream.range(0, 200)
            .mapToObj(i -> new Host("h" + i, address("192.0.2." + i), List.of()))
            .toArray(Host[]::new);
    Zone.Place place = new Zone.Place(DnsName.of("example.com"), address("192.0.2.1"), List.of());
    Upstream nobody = LoopbackServer.upstream(InstantSource.system());
    List<ServiceNames> names = List.of(Names.WEB_SERVICE, Names.headless("many", hosts));
    other = LoopbackServer.start(new Zone(place, names), nobody);
    server =
        LoopbackServer.start(
            Names.zone(Names.external("far", WEB)),
            LoopbackServer.upstream(now::get, other.address()));
  }

  @AfterEach
  void end() throws IOException {
    server.close();
    other.close();
  }

  private void pass(Duration time) {
    now.updateAndGet(before -> before.plus(time));
  }

  @Test
  void anAnswerIsPassedOnAndKeptForAsLongAsItHolds() throws IOException {
    assertThat(server.dig("+noall +answer " + WEB)).containsPattern(WEB + ".\\s+5\\s+IN\\s+A");
    other.close();
    pass(Duration.ofSeconds(2));
    assertThat(server.dig("+noall +answer WEB.default.svc.example.COM"))
        .containsPattern("WEB.default.svc.example.COM.\\s+3\\s+IN\\s+A\\s+10.96.0.80");
    assertThat(server.dig("AAAA " + WEB)).as("another question").contains("status: SERVFAIL");
    pass(Duration.ofSeconds(3));
    assertThat(server.dig(WEB)).contains("status: SERVFAIL");
  }

  @Test
  void aNegativeAnswerIsPassedOn() throws IOException {
    assertThat(server.dig("none." + WEB)).contains("status: NXDOMAIN", "AUTHORITY: 1");
  }

  @Test
  void alsoOverTcp() throws IOException {
    assertThat(server.dig("+short many.default.svc.example.com").lines()).hasSize(200);
  }

  @Test
  void anExternalNameComesWithItsAddresses() throws IOException {
    assertThat(server.dig("+short far.default.svc.cluster.local"))
        .isEqualTo(WEB + ".\n10.96.0.80\n");
    other.close();
    assertThat(server.dig("+short far.default.svc.cluster.local")).isEqualTo(WEB + ".\n");
  }

  @Test
  void theNextServerIsAskedWhereOneIsGone() throws IOException {
    InetSocketAddress gone = other.address();
    other.close();
    try (LoopbackServer next =
            LoopbackServer.start(
                Names.zone(Names.WEB_SERVICE), LoopbackServer.upstream(InstantSource.system()));
        LoopbackServer client =
            LoopbackServer.start(
                new Zone(
                    new Zone.Place(DnsName.of("example.com"), address("192.0.2.1"), List.of()),
                    List.of()),
                LoopbackServer.upstream(now::get, gone, next.address()))) {
      assertThat(client.dig("+short web.default.svc.cluster.local")).isEqualTo("10.96.0.80\n");
    }
  }

  /** Counts the queries received by a socket that never responds. */
  private static int questions(DatagramChannel silent) throws IOException {
    int count = 0;
    while (silent.receive(ByteBuffer.allocate(512)) != null) {
      count++;
    }
    return count;
  }

  @Test
  void aSilentServerHoldsUpFewQuestions() throws IOException {
    try (DatagramChannel silent = DatagramChannel.open()) {
      silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      silent.configureBlocking(false);
      Upstream upstream =
          LoopbackServer.upstream(now::get, (InetSocketAddress) silent.getLocalAddress());
      try (LoopbackServer client = LoopbackServer.start(Names.zone(Names.WEB_SERVICE), upstream)) {
        for (int i = 0; i < 4; i++) {
          assertThat(client.dig(WEB)).contains("status: SERVFAIL");
        }
        assertThat(questions(silent)).isEqualTo(2);
        pass(Duration.ofSeconds(1));
        assertThat(client.dig(WEB)).contains("status: SERVFAIL");
        assertThat(questions(silent)).isEqualTo(1);
      }
    }
  }

  @Test
  void serversAreThoseOfTheNodeExceptThisOne(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("resolv.conf");
    Supplier<List<InetSocketAddress>> servers =
        DnsFlags.servers(file.toString(), address("10.96.0.10"));
    assertThat(servers.get()).isEmpty();
    Files.writeString(file, "search a\nnameserver 10.96.0.10\n nameserver\t192.0.2.53\noptions b");
    assertThat(servers.get()).containsExactly(new InetSocketAddress("192.0.2.53", 53));
    assertThat(DnsFlags.servers("", address("10.96.0.10")).get()).isEmpty();
    assertThat(DnsFlags.servers("192.0.2.1, 192.0.2.2", address("10.96.0.10")).get()).hasSize(2);
  }

  /** Starts a server on a node without upstream servers. */
  private LoopbackServer configured(DnsSettings settings) throws IOException {
    return LoopbackServer.start(
        Names.zone(Names.WEB_SERVICE),
        Elsewhere.of(
            settings, List::of, servers -> new Upstream(servers, now::get, new Random(1))));
  }

  @Test
  void aDomainOfItsOwnHasItsServers() throws IOException {
    DnsSettings settings =
        DnsSettings.of(
            Map.of(
                "stubDomains",
                "{\"Example.com\": [\"127.0.0.1:" + other.address().getPort() + "\"]}"));
    try (LoopbackServer client = configured(settings)) {
      assertThat(client.dig("+short " + WEB)).isEqualTo("10.96.0.80\n");
      assertThat(client.dig("web.default.svc.example.org")).contains("status: REFUSED");
    }
  }

  @Test
  void aNameThatStandsForAnotherHasItsRecords() throws IOException {
    DnsSettings settings =
        DnsSettings.of(
            Map.of(
                "upstreamNameservers",
                "[\"127.0.0.1:" + other.address().getPort() + "\"]",
                "rewrites",
                """
                {"shop.example.org": "web.default.svc.cluster.local",
                 "*.old.org": "*.default.svc.example.com"}
                """));
    try (LoopbackServer client = configured(settings)) {
      assertThat(client.dig("+short shop.Example.org"))
          .isEqualTo("web.default.svc.cluster.local.\n10.96.0.80\n");
      assertThat(client.dig("+short web.old.org")).isEqualTo(WEB + ".\n10.96.0.80\n");
      assertThat(client.dig("none.old.org")).contains("status: NOERROR", "ANSWER: 1");
      assertThat(client.dig("+short " + WEB)).as("as it is").isEqualTo("10.96.0.80\n");
    }
  }
}
