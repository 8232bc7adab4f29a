package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseKeepAliveRequest;
import kontiki.kvstore.api.pb.LeaseTimeToLiveRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class LeaseCheckpointTest {
  private static final long TTL = 60;

  @TempDir Path directory;

  @Test
  void leaseKeepsItsAgeAndItsRenewalAcrossElectionsAndRestarts() throws Exception {
    try (ProcessCluster cluster =
        new ProcessCluster(directory, 3, "--feature-gates=LeaseCheckpoint=true")) {
      cluster.startAll();
      cluster.awaitServing();
      try (KvClient client = cluster.client(List.of(1, 2, 3), Duration.ofMinutes(1))) {
        long old = client.leaseGrant(TTL, 0).getID();
        long renewed = client.leaseGrant(TTL, 0).getID();
        TestCluster.await("a checkpoint", () -> remaining(client, renewed) < TTL / 2 - 2);
        long renewedNanos = System.nanoTime();
        var keepAlive = LeaseGrpc.newBlockingV2Stub(client.channel()).leaseKeepAlive();
        keepAlive.write(LeaseKeepAliveRequest.newBuilder().setID(renewed).build());
        assertThat(keepAlive.read().getTTL()).isEqualTo(TTL);
        keepAlive.halfClose();

        cluster.kill(cluster.leader());
        assertRemaining(cluster, old, renewed, renewedNanos);
        cluster.killAll();
        cluster.startAll();
        assertRemaining(cluster, old, renewed, renewedNanos);
      }
    }
  }

  private static void assertRemaining(
      ProcessCluster cluster, long old, long renewed, long renewedNanos)
      throws InterruptedException {
    cluster.awaitServing();
    try (KvClient client = cluster.client(List.of(cluster.leader()), Duration.ofMinutes(1))) {
      assertThat(remaining(client, old)).isLessThanOrEqualTo(TTL / 2);
      long remaining = remaining(client, renewed);
      long age = Duration.ofNanos(System.nanoTime() - renewedNanos).toSeconds();
      assertThat(remaining).isGreaterThanOrEqualTo(TTL - age - 1);
    }
  }

  private static long remaining(KvClient client, long lease) {
    return LeaseGrpc.newBlockingStub(client.channel())
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
        .getTTL();
  }
}
