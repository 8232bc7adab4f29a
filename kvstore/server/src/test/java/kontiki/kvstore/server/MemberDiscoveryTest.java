package kontiki.kvstore.server;

import static kontiki.kvstore.server.FlagCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.server.discovery.SrvResolver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests --discovery-srv and --discovery-endpoints. */
class MemberDiscoveryTest {
  private static final String FIRST = member(1, "http://127.0.0.1:$4");
  private static final String SECOND = member(2, "http://127.0.0.1:$5");
  private static final String SRV = "--discovery-srv cluster.test ";

  @TempDir Path directory;
  private FlagCluster cluster;

  @BeforeEach
  void createCluster() throws IOException {
    cluster = new FlagCluster(directory);
  }

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  @Test
  @Tag("long")
  void formsClusterFromSrvRecordsAndRestartsWithoutThem() throws IOException, InterruptedException {
    try (TestDnsServer dns = cluster.startDns()) {
      dns.set("_etcd-server._tcp.cluster.test", cluster.port(4), cluster.port(5));
      cluster.startAll(FIRST + SRV, SECOND + SRV);
      cluster.assertReplicates(1, 2);
      cluster.stopAll();
      dns.set("_etcd-server._tcp.cluster.test");
      cluster.startAll(FIRST + SRV, SECOND + SRV);
      cluster.assertReplicates(2, 1);
      assertThat(memberNames()).containsExactlyInAnyOrder("m1", "m2");
    }
  }

  @Test
  void usesTlsRecordsWithServiceName() throws IOException {
    try (TestDnsServer dns = cluster.startDns()) {
      dns.set("_etcd-server-ssl-events._tcp.cluster.test", cluster.port(4), cluster.port(5));
      InitialCluster found =
          cluster
              .config(
                  member(1, "https://127.0.0.1:$4")
                      + SRV
                      + "--discovery-srv-name events --peer-auto-tls")
              .cluster()
              .initial();
      assertThat(found.members()).hasSize(2);
      assertThat(found.member("m1").getPeerURLsList())
          .containsExactly(cluster.expand("https://127.0.0.1:$4"));
    }
  }

  @Test
  void usesSearchDomainAndFetchesLargeResponseOverTcp() throws IOException {
    try (TestDnsServer dns = cluster.startDns()) {
      dns.set(
          "_etcd-server._tcp.cluster.test",
          IntStream.range(0, 30).mapToObj(i -> cluster.port(4) + i).toArray(Integer[]::new));
      assertThat(cluster.config(FIRST + "--discovery-srv cluster").cluster().initial().members())
          .hasSize(30);
    }
    assertThat(SrvResolver.of("# comment\nnameserver 127.0.0.9\nsearch a.test. b.test\n"))
        .isEqualTo(
            new SrvResolver(
                List.of(new InetSocketAddress("127.0.0.9", 53)), List.of("a.test", "b.test")));
  }

  @Test
  void neverFoundsClusterFromIncompleteRecords() throws IOException {
    try (TestDnsServer dns = cluster.startDns()) {
      assertThatThrownBy(() -> cluster.config(FIRST + SRV))
          .hasMessageContaining("there are no SRV records");
      dns.set("_etcd-server._tcp.cluster.test", cluster.port(5));
      // A first start that was interrupted leaves this directory, but no identity.
      Files.createDirectories(directory.resolve("m1/member"));
      assertThatThrownBy(() -> cluster.config(FIRST + SRV))
          .hasMessageContaining("matches none of the SRV records");
      dns.set("_etcd-server-ssl._tcp.cluster.test");
      assertThatThrownBy(() -> cluster.config(SECOND + SRV))
          .hasMessageContaining("the DNS query for _etcd-server-ssl._tcp.cluster.test failed");
      assertThatThrownBy(
              () -> cluster.config(FIRST + SRV + "--initial-cluster m1=http://127.0.0.1:$4"))
          .hasMessageContaining("set only one of");
    }
  }

  @Test
  @Tag("long")
  void formsClusterThroughDiscoveryService() throws InterruptedException {
    String service = "--discovery-endpoints 127.0.0.1:$3 --discovery-token t";
    cluster.startAll(member(3, "http://127.0.0.1:$6"));
    assertThatThrownBy(() -> cluster.config(FIRST + service))
        .hasMessageContaining(
            "put the number of members in the key /_etcd/registry/t/_config/size");
    try (KvClient client = cluster.client(3)) {
      client.put(
          ByteString.copyFromUtf8("/_etcd/registry/t/_config/size"), ByteString.copyFromUtf8("2"));
    }
    cluster.startAll(FIRST + service, SECOND + service);
    cluster.assertReplicates(1, 2);
    assertThat(memberNames()).containsExactlyInAnyOrder("m1", "m2");
    assertThatThrownBy(() -> cluster.config(member(7, "http://127.0.0.1:$8") + service))
        .hasMessageContaining("already has its 2 members");
  }

  @Test
  void refusesDuplicateNamesInDiscoveryService() throws InterruptedException {
    cluster.startAll(member(3, "http://127.0.0.1:$6"));
    try (KvClient client = cluster.client(3)) {
      client.put(
          ByteString.copyFromUtf8("/_etcd/registry/t/_config/size"), ByteString.copyFromUtf8("2"));
      client.put(
          ByteString.copyFromUtf8("/_etcd/registry/t/members/1"),
          ByteString.copyFromUtf8(cluster.expand("m1=http://127.0.0.1:$5")));
    }
    assertThatThrownBy(
            () -> cluster.config(FIRST + "--discovery-endpoints 127.0.0.1:$3 --discovery-token t"))
        .hasMessageContaining("give each member a unique --name");
  }

  @Test
  void restartsWithMorePeerUrlsThanSrvRecords() throws IOException, InterruptedException {
    try (TestDnsServer dns = cluster.startDns()) {
      dns.set("_etcd-server._tcp.cluster.test", cluster.port(4));
      String flags = member(1, "http://127.0.0.1:$4,http://127.0.0.1:$5") + SRV;
      cluster.startAll(flags);
      cluster.stopAll();
      cluster.startAll(flags);
      assertThat(memberNames()).containsExactly("m1");
    }
  }

  private List<String> memberNames() {
    try (KvClient client = cluster.client(1)) {
      return client
          .cluster()
          .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
          .getMembersList()
          .stream()
          .map(Member::getName)
          .toList();
    }
  }
}
