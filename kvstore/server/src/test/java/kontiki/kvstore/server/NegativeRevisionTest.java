package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a negative revision means the latest in a range, but a compacted one in a transaction.
 */
class NegativeRevisionTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;

  @Test
  void negativeRevisionInTxnIsCompacted() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      client.put(KEY, KEY);
      for (TxnRequest txn : List.of(reading(-1), writing(-1))) {
        assertThat(client.txn(txn).getResponses(0).getResponseRange().getCount()).isEqualTo(1);
      }
      assertCompacted(client, -2);
      client.compact(CompactionRequest.newBuilder().setRevision(2).build());
      assertCompacted(client, -1);
      assertThat(client.range(range(-1)).getCount()).isEqualTo(1);
      assertThat(client.txn(reading(0)).getHeader().getRevision())
          .as("one put, and one transaction that wrote")
          .isEqualTo(3);
    }
  }

  private static void assertCompacted(KvClient client, long revision) {
    for (TxnRequest txn : List.of(reading(revision), writing(revision))) {
      TxnRequest nested =
          TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestTxn(txn)).build();
      for (TxnRequest request : List.of(txn, nested)) {
        assertThatThrownBy(() -> client.txn(request))
            .hasMessageContaining(EtcdError.COMPACTED.message());
      }
    }
  }

  private static TxnRequest reading(long revision) {
    return TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestRange(range(revision)))
        .build();
  }

  private static TxnRequest writing(long revision) {
    return reading(revision).toBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY)))
        .build();
  }

  private static RangeRequest range(long revision) {
    return RangeRequest.newBuilder().setKey(KEY).setRevision(revision).build();
  }
}
