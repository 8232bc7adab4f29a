package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AuthEnableRequest;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.AuthUserGrantRoleRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.server.membership.ForcedClusterRecovery;
import kontiki.kvstore.server.membership.MembershipSettings;
import kontiki.kvstore.server.peer.StallingProxy;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recovery from a lost quorum. {@link FailpointTest} crashes it at each step. */
@Tag("long")
class ForceNewClusterTest {
  private static final MembershipSettings FORCE =
      new MembershipSettings(1, false, true, Duration.ZERO, true);
  private static final String REMOVED = "was removed from the cluster";

  @TempDir Path directory;

  @Test
  void keepsDataLeasesUsersAndIds() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 3)) {
      OpensslClientCertificates.issue(cluster.pki(), "nameless", "/O=nobody");
      ResponseHeader before;
      List<String> content;
      try (KvClient client = cluster.client(1, "nameless")) {
        client.leaseGrant(3600, 7);
        put(cluster, 1, "a");
        put(cluster, 1, "a");
        before = client.put(request("leased").toBuilder().setLease(7).build()).getHeader();
        var auth = AuthGrpc.newBlockingStub(client.channel());
        auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("toor").build());
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        content =
            StoreDump.of(StoreDump.login(client.channel(), "root", "toor"), 1).stream()
                .filter(line ->
                    !line.contains(cluster.peerUrl(2)) && !line.contains(cluster.peerUrl(3)))
                .toList();
      }
      List.of(2, 3, 1).forEach(cluster::stop);
      // As after kill -9, the member's state exists only in its log.
      TestCluster.wipe(cluster.dataDirectory(1).resolve("member/db"));

      for (MembershipSettings settings : List.of(FORCE, MembershipSettings.DEFAULT, FORCE)) {
        cluster.with(settings).start(1);
        cluster.awaitReady(1);
        try (KvClient client = cluster.client(1, "nameless")) {
          assertThatThrownBy(() -> client.put(request("a")))
              .hasMessageContaining("permission denied");
          var root = StoreDump.login(client.channel(), "root", "toor");
          assertThat(StoreDump.of(root, 1)).isEqualTo(content);
          ResponseHeader after = KVGrpc.newBlockingStub(root).range(StoreDump.ALL).getHeader();
          assertThat(after.getRaftTerm()).isGreaterThan(before.getRaftTerm());
          assertThat(after.toBuilder().setRaftTerm(before.getRaftTerm()).build()).isEqualTo(before);
        }
        assertThat(cluster.server(1).node().members().view().all())
            .containsExactly(before.getMemberId());
        cluster.stop(1);
      }
    }
  }

  /** The survivor cannot tell such an entry from one that the lost members acknowledged. */
  @Test
  void keepsEntryThatIsNotKnownToBeCommitted() throws IOException, InterruptedException {
    try (TestCluster cluster =
        new TestCluster(directory, 2).with(NetworkPartition.SLOW_FAILURE_DETECTION)) {
      cluster.startAll();
      int leader = cluster.leader();
      cluster.stop(3 - leader);
      var proposal =
          cluster.server(leader).node().proposer().propose(new Command.Put(request("only-in-log")));
      TestCluster.await("the entry", () -> logContains(cluster, leader, "only-in-log"));
      assertThat(proposal).isNotDone();
      cluster.stop(leader);

      // Only the last log entry shows which of the two has more.
      TermIndex behind = cluster.start(3 - leader).node().log().lastEntry();
      cluster.stop(3 - leader);
      EtcdServer ahead = cluster.start(leader);
      TermIndex last = ahead.node().log().lastEntry();
      assertThat(last).isGreaterThan(behind);
      assertThat(last.getIndex()).isGreaterThan(ahead.node().commitIndex());
      assertThat(ahead.lastLogEntry())
          .isEqualTo("last_log_term=%d last_log_index=%d", last.getTerm(), last.getIndex());
      cluster.stop(leader);

      force(cluster, leader);
      assertThat(keys(cluster, leader)).containsExactly("only-in-log");
    }
  }

  @Test
  void removedMembersCannotDisturbNewCluster() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3)) {
      put(cluster, 1, "before");
      cluster.stop(1);
      put(cluster, 2, "lost");
      List.of(2, 3).forEach(cluster::stop);
      force(cluster, 1);
      put(cluster, 1, "forced");
      cluster.stop(1);

      // The other two form a quorum, with a longer log and a higher term than the survivor's.
      for (int election = 0; election < 3; election++) {
        cluster.running().forEach(cluster::stop);
        cluster.start(2);
        cluster.start(3);
        put(cluster, 3, "split" + election);
      }
      cluster.start(1);
      assertThat(cluster.awaitFault(2)).hasMessageContaining(REMOVED);
      assertThat(cluster.awaitFault(3)).hasMessageContaining(REMOVED);
      List.of(2, 3).forEach(cluster::stop);
      assertThat(keys(cluster, 1)).containsExactly("before", "forced");

      // Grow again on the same addresses. An old member returns, with and without its data.
      MemberRequests requests = new MemberRequests(cluster, 1);
      cluster.wipe(2);
      assertThatThrownBy(() -> cluster.start(2)).hasMessageContaining(REMOVED);
      requests.addAndStart(2, false);
      requests.add(3, false);
      cluster.start(3);
      assertThat(cluster.awaitFault(3)).hasMessageContaining(REMOVED);
      cluster.stop(3);
      cluster.wipe(3);
      requests.start(3);
      cluster.awaitReady(3);

      requests.removeAndWipe(1);
      cluster.stop(2);
      cluster.join(2);
      put(cluster, 2, "grown");
      assertThat(keys(cluster, 3)).containsExactly("before", "forced", "grown");
    }
  }

  @Test
  void ignoresFlagUntilMemberHasStartedWithoutIt() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      MemberRequests requests = new MemberRequests(cluster, 1);
      cluster.stop(1);
      force(cluster, 1);
      requests.add(2, true);
      for (MembershipSettings settings : List.of(FORCE, FORCE, MembershipSettings.DEFAULT)) {
        cluster.stop(1);
        cluster.with(settings).start(1);
        cluster.awaitReady(1);
        assertThat(requests.list()).hasSize(2);
      }

      cluster.stop(1);
      force(cluster, 1);
      assertThat(requests.list()).hasSize(1);
    }
  }

  @Test
  void oldMemberThatSurvivorDoesNotKnowExits() throws IOException, InterruptedException {
    var unchecked = new MembershipSettings(1, false, false, Duration.ZERO, false);
    try (TestCluster cluster = new TestCluster(directory, 3).with(unchecked)) {
      cluster.startAll();
      cluster.stop(1);
      put(cluster, 2, "lost");
      new MemberRequests(cluster, 2).addAndStart(4, true);
      List.of(2, 3).forEach(cluster::stop);

      force(cluster, 1);
      assertThat(cluster.awaitFault(4)).hasMessageContaining(REMOVED);
    }
  }

  @Test
  void joinsNewClusterWhenOldMemberRespondsFirst() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 3);
        StallingProxy survivor = new StallingProxy(URI.create(cluster.peerUrl(1)).getPort())) {
      List.of(1, 2).forEach(cluster::stop);
      cluster.wipe(2);
      // A test member keeps running after it has learned of its removal.
      force(cluster, 1);
      String others = ",m2=" + cluster.peerUrl(2) + ",m3=" + cluster.peerUrl(3);
      assertThatThrownBy(() -> cluster.join(2, "m1=" + cluster.peerUrl(1) + others))
          .hasMessageContaining("belong to different clusters")
          .hasMessageContaining("the cluster expects no member at " + cluster.peerUrl(2));

      new MemberRequests(cluster, 1).add(2, false);
      var joined =
          CompletableFuture.runAsync(
              () -> cluster.join(2, "m1=https://" + survivor.address() + others));
      TestCluster.await("the second request", () -> survivor.connections() > 1 || joined.isDone());
      survivor.open();
      joined.get();
      assertThat(Files.readAllLines(cluster.dataDirectory(2).resolve("member/group")))
          .containsExactly(
              Files.readAllLines(cluster.dataDirectory(1).resolve("member/group")).getFirst());
      cluster.awaitReady(2);
      put(cluster, 2, "joined");
      assertThat(keys(cluster, 1)).containsExactly("joined");
    }
  }

  @Test
  void learnerCanBeTheSurvivor() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      put(cluster, 1, "before");
      long id = new MemberRequests(cluster, 1).addAndStart(2, true);
      List.of(1, 2).forEach(cluster::stop);

      force(cluster, 2);
      put(cluster, 2, "forced");
      assertThat(keys(cluster, 2)).containsExactly("before", "forced");
      assertThat(new MemberRequests(cluster, 2).list()).extracting(Member::getID).containsOnly(id);
    }
  }

  /** Otherwise an empty member would tell the members that have the data to exit. */
  @Test
  void hasNoEffectOnMemberWithoutData() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 3).with(FORCE)) {
      cluster.startAll();
      assertThat(new MemberRequests(cluster, 1).list()).hasSize(3);

      cluster.stop(1);
      cluster.start(1);
      cluster.awaitReady(1);
      assertThat(new MemberRequests(cluster, 1).list()).hasSize(3);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void takesOverOneMemberOfEtcdCluster(boolean resumesAfterCrash)
      throws IOException, InterruptedException {
    Assumptions.assumeTrue(RealEtcd.isInstalled(), "etcd is not installed (etcd-server)");
    List<RealEtcd> etcd = RealEtcd.startTwo(directory);
    ResponseHeader before;
    try (RealEtcd survivor = etcd.get(0);
        RealEtcd lost = etcd.get(1)) {
      // With two members, both have the entry on disk when it is acknowledged.
      before = KVGrpc.newBlockingStub(survivor.channel()).put(request("before")).getHeader();
      lost.kill();
      survivor.kill();
    }
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Files.move(directory.resolve("e0/etcd"), cluster.dataDirectory(1));
      assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("--force-new-cluster");

      if (resumesAfterCrash) {
        ForcedClusterRecovery.markPending(cluster.dataDirectory(1).resolve("member"));
        cluster.startAll();
      } else {
        force(cluster, 1);
      }
      assertThat(keys(cluster, 1)).containsExactly("before");
      assertThat(new MemberRequests(cluster, 1).list())
          .extracting(Member::getID)
          .containsExactly(before.getMemberId());
      put(cluster, 1, "forced");
    }
  }

  /** Starts a member with the flag. Later starts are without it. */
  private static void force(TestCluster cluster, int member) throws InterruptedException {
    cluster.with(FORCE).start(member);
    cluster.with(MembershipSettings.DEFAULT).awaitReady(member);
  }

  private static boolean logContains(TestCluster cluster, int member, String text) {
    try (Stream<Path> files = Files.walk(cluster.dataDirectory(member).resolve("member/raft"))) {
      Path segment =
          files.filter(file -> file.toString().contains("log_inprogress")).findAny().orElseThrow();
      return Files.readString(segment, StandardCharsets.ISO_8859_1).contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static PutRequest request(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private static void put(TestCluster cluster, int member, String key) {
    try (KvClient client = cluster.client(member)) {
      client.put(request(key));
    }
  }

  private static List<String> keys(TestCluster cluster, int member) {
    try (KvClient client = cluster.client(member)) {
      return client.range(StoreDump.ALL).getKvsList().stream()
          .map(kv -> kv.getKey().toStringUtf8())
          .toList();
    }
  }
}
