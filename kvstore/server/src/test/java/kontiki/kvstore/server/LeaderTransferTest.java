package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which member a stopping leader transfers leadership to. */
class LeaderTransferTest {
  @TempDir Path directory;

  /** The leader would wait for the stopped member, delaying clients and its own shutdown. */
  @Test
  void doesNotTransferLeadershipToStoppedMember() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3)) {
      int leader = cluster.leader();
      int gone = leader % 3 + 1;
      long stays = cluster.server(gone % 3 + 1).role().self();
      var members = cluster.server(leader).node().members();
      TestCluster.await("two successors", () -> members.transferCandidates().size() == 2);
      cluster.stop(gone);
      TestCluster.await("one successor", () -> members.transferCandidates().equals(List.of(stays)));
    }
  }
}
