package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.MemberRemoveRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.server.membership.MembershipSettings;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests adding and removing members while the store is in use. */
@Tag("long")
class MembershipTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;

  @Test
  void addsMemberAndRemovesLeader() throws IOException, InterruptedException {
    Assumptions.assumeTrue(Etcdctl.isInstalled(), "etcdctl is not installed (etcd-client)");
    try (TestCluster cluster = TestCluster.started(directory, 3);
        StaleReadDetector freshness = new StaleReadDetector()) {
      Etcdctl etcdctl = new Etcdctl(cluster.endpoints(), cluster.pki());
      etcdctl.run("put", "k", "before");
      freshness.write(cluster, 1, 2, 3);
      for (int member = 1; member <= 3; member++) {
        freshness.read(cluster, member);
      }
      assertThatThrownBy(() -> cluster.join(4))
          .hasMessageContaining("the cluster expects no member at " + cluster.peerUrl(4));
      assertThat(etcdctl.run("member", "add", "m4", "--peer-urls=" + cluster.peerUrl(4)))
          .contains("added to cluster", "ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
      assertThat(etcdctl.run("member", "add", "m5", "--peer-urls=" + cluster.peerUrl(1)))
          .contains(EtcdError.PEER_URL_EXIST.message());
      assertThat(etcdctl.run("member", "list").lines().filter(line -> line.contains("unstarted")))
          .hasSize(1);
      cluster.join(4);
      cluster.awaitReady(4);
      TestCluster.await(
          "a voter", () -> cluster.server(1).node().members().view().voters().size() == 4);
      assertThat(etcdctl.run("member", "list").lines().filter(line -> line.contains("started, m")))
          .hasSize(4);
      freshness.read(cluster, 4);
      try (KvClient joined = cluster.client(4)) {
        assertThat(joined.range(KeyRange.single("k")).getKvs(0).getValue().toStringUtf8())
            .isEqualTo("before");
        joined.put(KEY, KEY);
      }

      int leader = cluster.leader();
      String id = Long.toHexString(cluster.server(leader).role().self());
      assertThat(etcdctl.run("member", "remove", id)).contains("removed from cluster");
      assertThat(cluster.awaitFault(leader)).hasMessageContaining("was removed from the cluster");
      cluster.stop(leader);
      int other = leader == 4 ? 1 : 4;
      TestCluster.await(
          "three voters", () -> cluster.server(other).node().members().view().voters().size() == 3);
      try (KvClient client = cluster.client(other)) {
        client.put(KEY, KEY);
        assertThat(client.range(KeyRange.single("k")).getCount()).isEqualTo(1);
        assertThat(
                error(() -> client.cluster().memberRemove(remove(Long.parseUnsignedLong(id, 16)))))
            .isEqualTo(EtcdError.MEMBER_NOT_FOUND.message());
      }
      long read = freshness.reads();
      long written = freshness.acknowledged();
      TestCluster.await(
          "reads and writes on the remaining members",
          () -> freshness.reads() > read + 100 && freshness.acknowledged() > written + 10);
      assertThat(freshness.stop()).isEmpty();
      cluster.start(leader);
      assertThat(cluster.awaitFault(leader)).hasMessageContaining("was removed from the cluster");
      cluster.stop(leader);
    }
  }

  @Test
  void memberWithLostDiskExplainsRecoveryAndRejoins() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3);
        KvClient client = cluster.client(1)) {
      client.put(KEY, KEY);
      long lost = cluster.server(3).role().self();
      cluster.stop(3);
      cluster.wipe(3);
      assertThatThrownBy(() -> cluster.start(3))
          .isInstanceOf(EtcdMemberStartException.class)
          .hasMessageContaining("its data directory is empty")
          .hasMessageContaining("kontiki kv member remove " + Long.toHexString(lost));
      assertThat(error(() -> client.cluster().memberAdd(add("https://127.0.0.1:1", false))))
          .isEqualTo(EtcdError.UNHEALTHY.message());
      assertThat(
              error(() -> client.cluster().memberRemove(remove(cluster.server(2).role().self()))))
          .isEqualTo(EtcdError.UNHEALTHY.message());
      var _ = client.cluster().memberRemove(remove(lost));
      Member replacement = client.cluster().memberAdd(add(cluster.peerUrl(3), false)).getMember();
      assertThat(replacement.getID()).isNotEqualTo(lost);
      cluster.join(3);
      cluster.awaitReady(3);
      try (KvClient back = cluster.client(3)) {
        assertThat(back.range(KeyRange.single("k")).getCount()).isEqualTo(1);
      }
      cluster.stop(3);
      cluster.join(3);
      cluster.awaitReady(3);
      assertThat(cluster.server(3).role().self()).isEqualTo(replacement.getID());
    }
  }

  /** As in etcd, a cluster that has just started has not shown yet that it is stable. */
  @Test
  void newClusterRejectsRemovalOfRunningMember() throws IOException, InterruptedException {
    MembershipSettings strict = new MembershipSettings(1, false, true, Duration.ofHours(1), false);
    try (TestCluster cluster = new TestCluster(directory, 3).with(strict)) {
      cluster.startAll();
      long last = cluster.server(3).role().self();
      try (KvClient client = cluster.client(1)) {
        assertThat(error(() -> client.cluster().memberRemove(remove(last))))
            .isEqualTo(EtcdError.UNHEALTHY.message());
        cluster.stop(3);
        TestCluster.await(
            "the removal of an unreachable member",
            () -> error(() -> client.cluster().memberRemove(remove(last))).equals("none"));
      }
    }
  }

  private static boolean hasElectionTimer(long member) {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith(Long.toHexString(member)))
        .anyMatch(name -> name.endsWith("-FollowerState"));
  }

  @Test
  void learnerReplicatesAndIsPromoted() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      client.put(KEY, KEY);
      long id = client.cluster().memberAdd(add(cluster.peerUrl(2), true)).getMember().getID();
      assertThat(error(() -> client.cluster().memberAdd(add("https://127.0.0.1:1", true))))
          .isEqualTo(EtcdError.TOO_MANY_LEARNERS.message());
      assertThat(error(() -> client.cluster().memberPromote(promote(id))))
          .isEqualTo(EtcdError.LEARNER_NOT_READY.message());
      cluster.join(2);
      cluster.awaitReady(2);
      try (KvClient learner = cluster.client(2)) {
        TestCluster.await("a learner", () -> learner.status().getIsLearner());
        RangeRequest range = RangeRequest.newBuilder().setKey(KEY).build();
        assertThat(learner.range(range.toBuilder().setSerializable(true).build()).getCount())
            .isEqualTo(1);
        assertThat(error(() -> learner.range(range)))
            .isEqualTo(EtcdError.NOT_SUPPORTED_FOR_LEARNER.message());
        assertThat(error(() -> learner.put(KEY, KEY)))
            .isEqualTo(EtcdError.NOT_SUPPORTED_FOR_LEARNER.message());
        // Ratis would wait forever for the timer to stop if it fired just as the member is
        // promoted.
        assertThat(hasElectionTimer(id)).isFalse();
        TestCluster.await(
            "a promotion",
            () -> error(() -> client.cluster().memberPromote(promote(id))).equals("none"));
        assertThat(error(() -> client.cluster().memberPromote(promote(id))))
            .isEqualTo(EtcdError.MEMBER_NOT_LEARNER.message());
        TestCluster.await(
            "a voter", () -> cluster.server(1).node().members().view().voters().size() == 2);
        TestCluster.await("no learner", () -> !learner.status().getIsLearner());
        assertThat(hasElectionTimer(id)).isTrue();
        learner.put(KEY, KEY);
      }
      assertThat(
              client
                  .cluster()
                  .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                  .getMembersList())
          .hasSize(2)
          .noneMatch(Member::getIsLearner);
      // When one of two members is removed, the other must not wait for it forever.
      var _ = client.cluster().memberRemove(remove(id));
      assertThat(cluster.awaitFault(2)).hasMessageContaining("was removed from the cluster");
      client.put(KEY, KEY);
    }
  }

  @Test
  void joinsWithEtcdctlOutputWhileAnotherMemberIsUnstarted()
      throws IOException, InterruptedException {
    Assumptions.assumeTrue(Etcdctl.isInstalled(), "etcdctl is not installed (etcd-client)");
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      Etcdctl etcdctl = new Etcdctl(cluster.endpoints(), cluster.pki());
      assertThat(
              etcdctl.run("member", "add", "m2", "--learner", "--peer-urls=" + cluster.peerUrl(2)))
          .contains("added to cluster");
      String printed = etcdctl.run("member", "add", "m3", "--peer-urls=" + cluster.peerUrl(3));
      // The member that has never started has no name.
      assertThat(printed).containsPattern("[\",]=" + cluster.peerUrl(2));
      cluster.join(3, printed.replaceFirst("(?s).*ETCD_INITIAL_CLUSTER=\"([^\"]*)\".*", "$1"));
      cluster.awaitReady(3);
    }
  }

  @Test
  void learnerIsHealthyButNotReady() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1);
        HttpsClient http = HttpsClient.create(cluster.clientIdentity())) {
      var _ = client.cluster().memberAdd(add(cluster.peerUrl(2), true));
      cluster.join(2);
      cluster.awaitReady(2);
      TestCluster.await(
          "a learner",
          () ->
              get(http, cluster.endpoint(2).resolve("/readyz"))
                  .equals(
                      """
                      503 [+]data_corruption ok
                      [+]serializable_read ok
                      [+]linearizable_read ok
                      [-]non_learner failed: not supported for learner

                      """));
      assertThat(get(http, cluster.endpoint(2).resolve("/health")))
          .isEqualTo("200 {\"health\":\"true\",\"reason\":\"\"}");
      assertThat(get(http, cluster.endpoint(2).resolve("/livez"))).isEqualTo("200 ok\n");
    }
  }

  private static String get(HttpsClient client, URI uri) {
    try {
      HttpResponse<String> response =
          client.send(HttpRequest.newBuilder(uri).GET().build(), BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }

  @Test
  void autoPromotesCaughtUpLearnerWhenEnabled() throws IOException, InterruptedException {
    try (TestCluster cluster =
        new TestCluster(directory, 1)
            .with(new MembershipSettings(1, true, true, Duration.ZERO, false))) {
      cluster.startAll();
      try (KvClient client = cluster.client(1)) {
        client.put(KEY, KEY);
        var _ = client.cluster().memberAdd(add(cluster.peerUrl(2), true));
        cluster.join(2);
        cluster.awaitReady(2);
        TestCluster.await(
            "a voter", () -> cluster.server(1).node().members().view().voters().size() == 2);
        client.put(KEY, KEY);
      }
    }
  }

  private static MemberAddRequest add(String peerUrl, boolean learner) {
    return MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(learner).build();
  }

  private static MemberRemoveRequest remove(long id) {
    return MemberRemoveRequest.newBuilder().setID(id).build();
  }

  private static MemberPromoteRequest promote(long id) {
    return MemberPromoteRequest.newBuilder().setID(id).build();
  }

  private static String error(Callable<?> call) {
    try {
      var _ = call.call();
      return "none";
    } catch (StatusRuntimeException e) {
      return String.valueOf(e.getStatus().getDescription());
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
