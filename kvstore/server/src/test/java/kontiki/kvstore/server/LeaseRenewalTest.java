package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseKeepAliveRequest;
import kontiki.kvstore.mvcc.MvccStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseRenewalTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;

  @Test
  void leaseIsRenewedWhileAnotherRequestIsBeingApplied()
      throws IOException, InterruptedException, StatusException {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      long lease = client.leaseGrant(60, 0).getID();
      CompletableFuture<Void> applying = new CompletableFuture<>();
      CompletableFuture<Boolean> mayFinish = new CompletableFuture<>();
      MvccStore store = cluster.server(1).node().store();
      // The store asks this while it applies an entry, so the wait stands for a large deletion.
      store.readPreviousValuesIf(() -> {
        applying.complete(null);
        return mayFinish.join();
      });
      var put = CompletableFuture.supplyAsync(() -> client.put(KEY, KEY));
      applying.join();
      var renewals =
          LeaseGrpc.newBlockingV2Stub(client.channel())
              .withDeadlineAfter(1, TimeUnit.MINUTES)
              .leaseKeepAlive();
      try {
        assertThat(renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build()))
            .isTrue();
        assertThat(renewals.read().getTTL()).isEqualTo(60);
      } finally {
        mayFinish.complete(true);
        renewals.cancel("the test has its response", null);
      }
      assertThat(put.join().hasHeader()).isTrue();
    }
  }
}
