package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.LeaseGrpc.LeaseStub;
import kontiki.kvstore.api.pb.LeaseKeepAliveRequest;
import kontiki.kvstore.api.pb.LeaseKeepAliveResponse;
import kontiki.kvstore.server.failpoint.Failpoints;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which member may confirm a lease renewal, and what the response guarantees. */
@Tag("long")
class KeepAliveTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final long LEASE = 7;

  /** The new election races with the old leader noticing the partition, so run several rounds. */
  private static final int ROUNDS = 12;

  @TempDir Path directory;

  /**
   * The new leader expires the lease by its own clock while the old leader has not noticed the
   * election. A renewal confirmed by the old leader could give a lock two holders.
   */
  @Test
  void deposedLeaderDoesNotRenewLeases() throws IOException, InterruptedException {
    try (TestCluster cluster =
            new TestCluster(directory, 3).with(NetworkPartition.SLOW_FAILURE_DETECTION);
        NetworkPartition partition = new NetworkPartition()) {
      cluster.startAll();
      boolean unaware = false;
      for (int round = 0; !unaware && round < ROUNDS; round++) {
        int old = cluster.leader();
        EtcdServer server = cluster.server(old);
        int other = old % 3 + 1;
        try (KvClient client = cluster.client(old);
            KvClient others = cluster.client(other)) {
          others.leaseGrant(600, LEASE + round);
          KeepAlive stream = new KeepAlive(client.leases());
          assertThat(stream.renew(LEASE + round)).isPositive();
          partition.isolate(Long.toHexString(server.role().self()));
          TestCluster.await(
              "another leader",
              () -> cluster.running().stream().anyMatch(m -> m != old && leads(cluster, m)));
          unaware = server.role().isLeader();
          stream.send(LEASE + round);
          TestCluster.await("the old leader to step down", () -> !server.role().isLeader());
          assertThat(stream.responses).as("TTL granted by a deposed leader").isEmpty();
          partition.heal();
        }
      }
      assertThat(unaware)
          .as("in at least one round, the request arrived before the old leader stepped down")
          .isTrue();
    }
  }

  private static boolean leads(TestCluster cluster, int member) {
    return cluster.server(member).role().isLeader();
  }

  /** Clients compare the header with the revision at which the lease expired. */
  @Test
  void headerRevisionPrecedesRenewal() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      client.leaseGrant(600, LEASE);
      long before = client.put(KEY, KEY).getHeader().getRevision();
      KeepAlive stream = new KeepAlive(client.leases());
      assertThat(stream.renew(LEASE)).isPositive();
      var node = cluster.server(1).node();
      CompletableFuture<Long> after;
      Failpoints.arm("beforeCommit=1*sleep(1000)");
      try {
        after = CompletableFuture.supplyAsync(() -> client.put(KEY, KEY).getHeader().getRevision());
        TestCluster.await("the commit", () -> node.commitIndex() > node.appliedIndex());
        // Renew an unknown lease, whose grant could be among the unapplied entries.
        stream.send(404);
        assertThat(stream.next().getHeader().getRevision()).isEqualTo(before);
      } finally {
        Failpoints.arm("beforeCommit=off");
      }
      assertThat(after.join()).isEqualTo(before + 1);
    }
  }

  @Test
  void requireLeaderStreamFailsWithoutLeader() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 2)) {
      Metadata desired = new Metadata();
      desired.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
      try (KvClient client = cluster.client(1)) {
        client.leaseGrant(600, LEASE);
        KeepAlive stream =
            new KeepAlive(
                client
                    .leases()
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(desired)));
        assertThat(stream.renew(LEASE)).isPositive();
        cluster.stop(2);
        assertThat(stream.end.orTimeout(60, TimeUnit.SECONDS).join())
            .isEqualTo("UNAVAILABLE: " + EtcdError.NO_LEADER.message());
      }
    }
  }

  /** A keep-alive stream that queues its responses. */
  private static final class KeepAlive implements StreamObserver<LeaseKeepAliveResponse> {
    private final BlockingQueue<LeaseKeepAliveResponse> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> end = new CompletableFuture<>();
    private final StreamObserver<LeaseKeepAliveRequest> requests;

    KeepAlive(LeaseStub leases) {
      requests = leases.leaseKeepAlive(this);
    }

    void send(long lease) {
      requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    LeaseKeepAliveResponse next() throws InterruptedException {
      LeaseKeepAliveResponse next = responses.poll(60, TimeUnit.SECONDS);
      assertThat(next).isNotNull();
      return next;
    }

    /** Renews the lease and returns its new TTL in seconds. */
    long renew(long lease) throws InterruptedException {
      send(lease);
      return next().getTTL();
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
      responses.add(response);
    }

    @Override
    public void onError(Throwable failure) {
      end.complete(String.valueOf(failure.getMessage()));
    }

    @Override
    public void onCompleted() {
      end.complete("completed");
    }
  }
}
