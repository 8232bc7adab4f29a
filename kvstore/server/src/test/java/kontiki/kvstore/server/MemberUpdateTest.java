package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.RaftMember;
import kontiki.kvstore.server.raft.RaftNode;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests changing members' peer URLs while the store is in use. */
@Tag("long")
class MemberUpdateTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;

  @BeforeEach
  void etcdctl() {
    Assumptions.assumeTrue(Etcdctl.isInstalled(), "etcdctl is not installed (etcd-client)");
  }

  @Test
  void updatesPeerUrlOfEveryMemberIncludingLeader() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3)) {
      Etcdctl etcdctl = new Etcdctl(cluster.endpoints(), cluster.pki());
      try (StaleReadDetector freshness = new StaleReadDetector()) {
        int leader = cluster.leader();
        freshness.write(cluster, 1, 2, 3);
        for (int member = 1; member <= 3; member++) {
          freshness.read(cluster, member);
        }
        for (int member : new int[] {leader % 3 + 1, leader}) {
          move(cluster, etcdctl, member);
          long before = freshness.acknowledged();
          TestCluster.await("writes", () -> freshness.acknowledged() > before + 20);
        }
        assertThat(freshness.stop()).isEmpty();
      }
      move(cluster, etcdctl, cluster.leader());
      // No member is at the URL in the initial flags any more; only the data directories have the
      // new URLs.
      for (int member = 1; member <= 3; member++) {
        cluster.stop(member);
      }
      cluster.startAll();
      etcdctl.run("put", "k", "after");
      for (int member = 1; member <= 3; member++) {
        try (KvClient client = cluster.client(member)) {
          assertThat(client.range(KeyRange.single("k")).getKvs(0).getValue().toStringUtf8())
              .isEqualTo("after");
        }
      }
    }
  }

  private static void move(TestCluster cluster, Etcdctl etcdctl, int member)
      throws IOException, InterruptedException {
    String id = Long.toHexString(cluster.server(member).role().self());
    String url = cluster.changePeerPort(member);
    update(etcdctl, id, url);
    // etcdctl 3.4 lists one member's local view.
    TestCluster.await("the member list", () -> lists(etcdctl, url));
    cluster.stop(member);
    cluster.start(member);
    cluster.awaitReady(member);
  }

  private static boolean lists(Etcdctl etcdctl, String url) {
    try {
      return etcdctl.run("member", "list").contains(url);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** On a busy host the cluster may have just lost its leader, so retry if etcdctl reports that. */
  private static void update(Etcdctl etcdctl, String id, String url) throws InterruptedException {
    TestCluster.await(
        "an update",
        () -> {
          try {
            return etcdctl
                .run("member", "update", id, "--peer-urls=" + url)
                .contains("Member " + " ".repeat(16 - id.length()) + id + " updated in cluster");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
          }
        });
  }

  @Test
  void leaderWithUpdatedUrlIsNotConsideredDown() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3)) {
      int leader = cluster.leader();
      RaftNode follower = cluster.server(leader % 3 + 1).node();
      RaftNode other = cluster.server((leader + 1) % 3 + 1).node();
      long id = cluster.server(leader).role().self();
      assertThat(follower.request(id, new PeerMessage.GetTerm()).join().getLong()).isPositive();
      follower.members().updateAddresses(List.of(new RaftMember(id, "127.0.0.1:1")));
      assertThat(isRefused(other, follower, id)).isFalse();
      cluster.stop(leader);
      TestCluster.await(
          "the member's failure to be detected", () -> isRefused(other, follower, id));
    }
  }

  /** Returns a follower's response when a peer asks whether the leader's process has exited. */
  private static boolean isRefused(RaftNode asker, RaftNode follower, long leader) {
    return asker.request(follower.role().self(), new PeerMessage.ProbeMember(leader)).join().get()
        == 1;
  }

  @Test
  void memberAtAnotherMembersAddressDoesNotRespondForIt() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 2)) {
      RaftNode node = cluster.server(1).node();
      String address = cluster.peerUrl(2).replace("https://", "");
      node.members().updateAddresses(List.of(new RaftMember(0x77, address)));
      assertThat(
              node.request(cluster.server(2).role().self(), new PeerMessage.GetTerm())
                  .join()
                  .getLong())
          .isPositive();
      assertThatThrownBy(() -> node.request(0x77, new PeerMessage.GetTerm()).join())
          .hasStackTraceContaining("addressed to another member");
    }
  }

  @Test
  void recoversFromWrongPeerUrl() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3);
        KvClient client = cluster.client(1)) {
      Etcdctl etcdctl =
          new Etcdctl("https://127.0.0.1:" + cluster.endpoint(1).getPort(), cluster.pki());
      String id = Long.toHexString(cluster.server(3).role().self());
      String right = cluster.peerUrl(3);
      assertThat(etcdctl.run("member", "update", id, "--peer-urls=" + cluster.peerUrl(2)))
          .contains(EtcdError.PEER_URL_EXIST.message());
      assertThat(etcdctl.run("member", "update", "1", "--peer-urls=https://127.0.0.1:1"))
          .contains(EtcdError.MEMBER_NOT_FOUND.message());
      update(etcdctl, id, "https://127.0.0.1:1");
      // Open connections keep working. After a restart the peers can no longer reach the member.
      cluster.stop(3);
      client.put(KEY, ByteString.copyFromUtf8("alone"));
      cluster.start(3);
      client.put(KEY, ByteString.copyFromUtf8("still alone"));
      update(etcdctl, id, right);
      cluster.awaitReady(3);
      try (KvClient third = cluster.client(3)) {
        assertThat(third.range(KeyRange.single("k")).getKvs(0).getValue().toStringUtf8())
            .isEqualTo("still alone");
      }
    }
  }
}
