package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.pki.transport.Admission;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the peer listener can reject certificates that the CA has signed. */
@Tag("long")
class PeerAdmissionTest {
  @TempDir Path directory;

  @Test
  void memberJoinsOnlyWithAllowedCommonName() throws IOException, InterruptedException {
    Admission some = new Admission(Optional.empty(), List.of("m1", "m3"), List.of());
    try (TestCluster cluster = new TestCluster(directory, 1).withPeerAdmission(some)) {
      cluster.startAll();
      try (KvClient client = cluster.client(1)) {
        add(client, cluster.peerUrl(2), true);
        assertThatThrownBy(() -> cluster.join(2))
            .isInstanceOf(EtcdMemberStartException.class)
            .hasMessageContaining("no member of --initial-cluster is reachable");
        add(client, cluster.peerUrl(3), false);
        cluster.join(3);
        cluster.awaitReady(3);
      }
    }
  }

  private static void add(KvClient client, String peerUrl, boolean learner) {
    client
        .cluster()
        .memberAdd(
            MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(learner).build());
  }
}
