package kontiki.node.proxy.dns;

import static kontiki.node.proxy.dns.DnsFixtures.address;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import kontiki.node.proxy.dns.ServiceDnsInfo.Host;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Queries the server on loopback with BIND 9's dig. */
class DnsServerTest {

  private static final int MANY = 200;
  private static LoopbackDnsServer server;

  @BeforeAll
  static void start() throws IOException {
    Host[] hosts =
        IntStream.range(0, MANY)
            .mapToObj(i -> new Host("h" + i, address("10.244.1." + i), List.of(), false))
            .toArray(Host[]::new);
    server =
        LoopbackDnsServer.start(
            DnsFixtures.zone(
                DnsFixtures.WEB_SERVICE,
                DnsFixtures.DATABASE,
                DnsFixtures.external("far", "www.example.com"),
                DnsFixtures.headless("many", hosts)),
            LoopbackDnsServer.upstream(InstantSource.system()));
  }

  @AfterAll
  static void tearDown() throws IOException {
    server.close();
  }

  @Test
  void digParsesEveryRecordType() throws IOException {
    assertThat(server.dig("+short TXT dns-version.cluster.local")).isEqualTo("\"1.1.0\"\n");
    assertThat(server.dig("+short web.default.svc.cluster.local")).isEqualTo("10.96.0.80\n");
    assertThat(server.dig("+short AAAA web.default.svc.cluster.local")).isEqualTo("fd00::80\n");
    assertThat(server.dig("+short SRV _http._tcp.web.default.svc.cluster.local"))
        .isEqualTo("0 100 80 web.default.svc.cluster.local.\n");
    assertThat(server.dig("+short -x 10.96.0.80")).isEqualTo("web.default.svc.cluster.local.\n");
    assertThat(server.dig("+short CNAME far.default.svc.cluster.local"))
        .isEqualTo("www.example.com.\n");
    assertThat(server.dig("+short NS cluster.local")).isEqualTo("ns.dns.cluster.local.\n");
  }

  @Test
  void responsePreservesQueryCase() throws IOException {
    assertThat(server.dig("+noall +answer wEb.Default.svc.cluster.LOCAL"))
        .matches("wEb\\.Default\\.svc\\.cluster\\.LOCAL\\.\\s+5\\s+IN\\s+A\\s+10\\.96\\.0\\.80\n");
  }

  @Test
  void otherNamesDoNotTakeOnQueryCase() throws IOException {
    assertThat(server.dig("+short SRV _http._tcp.web.default.svc.CLUSTER.local"))
        .isEqualTo("0 100 80 web.default.svc.cluster.local.\n");
    assertThat(server.dig("+short NS CLUSTER.local")).isEqualTo("ns.dns.cluster.local.\n");
  }

  @Test
  void ignoresUnknownEdnsOptions() throws IOException {
    // Option 8 is the client's subnet, here with an address family that does not exist.
    assertThat(server.dig("+short +ednsopt=8:00090000 web.default.svc.cluster.local"))
        .isEqualTo("10.96.0.80\n");
  }

  @Test
  void negativeResponseHasTtl() throws IOException {
    String none = server.dig("none.default.svc.cluster.local");
    assertThat(none).contains("status: NXDOMAIN", "flags: qr aa rd ra", "AUTHORITY: 1");
    assertThat(none)
        .containsPattern("cluster\\.local\\.\\s+5\\s+IN\\s+SOA\\s+ns\\.dns\\.cluster\\.local\\.");
    String empty = server.dig("AAAA db.default.svc.cluster.local");
    assertThat(empty).contains("status: NOERROR", "ANSWER: 0", "AUTHORITY: 1");
  }

  @Test
  void truncatedResponseIsRetriedOverTcp() throws IOException {
    String name = "many.default.svc.cluster.local";
    String small = server.dig("+ignore +noedns " + name);
    assertThat(small).contains("qr aa tc rd").contains("MSG SIZE  rcvd: 5");
    assertThat(server.dig("+ignore +bufsize=4096 " + name))
        .contains("qr aa tc rd")
        .containsPattern("MSG SIZE {2}rcvd: 12[0-3]\\d");
    assertThat(server.dig("+short " + name).lines()).hasSize(MANY);
  }

  @Test
  void rotatesAddresses() throws IOException {
    List<String> first = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String answers = server.dig("+short +qid=" + i + " db.default.svc.cluster.local");
      first.add(answers.lines().findFirst().orElseThrow());
    }
    assertThat(first).contains("10.244.1.2", "10.244.2.2");
  }

  @Test
  void refusesExternalNamesWithoutUpstream() throws IOException {
    assertThat(server.dig("example.com")).contains("status: REFUSED", "flags: qr rd ra;");
    assertThat(server.dig("+tcp example.com")).contains("status: REFUSED");
  }

  @Test
  void refusesUnsupportedQueries() throws IOException {
    assertThat(server.dig("CH TXT version.bind")).contains("status: REFUSED");
    assertThat(server.dig("+opcode=notify cluster.local")).contains("status: NOTIMP");
    assertThat(server.dig("+edns=1 +noednsnegotiation cluster.local")).contains("status: BADVERS");
    assertThat(server.dig("AXFR cluster.local")).contains("Transfer failed");
  }

  @Test
  void servesConcurrentClients() throws Exception {
    LoopbackDnsServer.assumeDigIsInstalled();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<String>> answers =
          IntStream.range(0, 20)
              .mapToObj(i ->
                  clients.submit(
                      () -> server.dig("+short h" + i + ".many.default.svc.cluster.local")))
              .toList();
      for (int i = 0; i < answers.size(); i++) {
        assertThat(answers.get(i).get()).isEqualTo("10.244.1." + i + "\n");
      }
    }
  }

  @Test
  void idleConnectionsDoNotBlockClients() throws Exception {
    InetSocketAddress address = server.tcp().address();
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i <= DnsTcpServer.MAX_CONNECTIONS; i++) {
        idle.add(new Socket(address.getAddress(), address.getPort()));
      }
      assertThat(server.dig("+tcp +short web.default.svc.cluster.local")).isEqualTo("10.96.0.80\n");
      assertThat(idle.getFirst().getInputStream().read())
          .as("the oldest connection was closed")
          .isEqualTo(-1);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }
}
