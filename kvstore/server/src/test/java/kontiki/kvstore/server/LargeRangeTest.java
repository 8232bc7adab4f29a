package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads and deletes a range larger than the member's heap and direct memory combined (256 and 64
 * MB). Use {@code -Drange.megabytes=2048} to test with 2 GB.
 */
@Tag("long")
class LargeRangeTest {
  private static final int MEGABYTES = Integer.getInteger("range.megabytes", 330);
  private static final int VALUE_BYTES = 1 << 20;

  @TempDir Path directory;

  @Test
  void streamsAndDeletesRangeLargerThanMemory() throws IOException, InterruptedException {
    try (ProcessCluster cluster =
        new ProcessCluster(directory, 1, "--quota-backend-bytes=8589934592")) {
      cluster.startAll();
      cluster.awaitServing();
      try (KvClient client = cluster.client(List.of(1), Duration.ofMinutes(1))) {
        byte[] value = new byte[VALUE_BYTES];
        for (int i = 0; i < MEGABYTES; i++) {
          value[i] = 1;
          client.put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("large/%05d".formatted(i)))
                  .setValue(ByteString.copyFrom(value))
                  .build());
        }
        assertThatThrownBy(() -> client.range(KeyRange.prefix("large/")))
            .hasMessageStartingWith("RESOURCE_EXHAUSTED: the response is larger than")
            .hasMessageEndingWith("paginate with limit, or use RangeStream");
        KeyRange range = KeyRange.prefix("large/");
        var pieces =
            KVGrpc.newBlockingStub(client.channel())
                .rangeStream(
                    RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end()).build());
        int keys = 0;
        while (pieces.hasNext()) {
          for (var kv : pieces.next().getRangeResponse().getKvsList()) {
            assertThat(kv.getValue().size()).isEqualTo(VALUE_BYTES);
            assertThat(kv.getValue().byteAt(keys)).isEqualTo((byte) 1);
            keys++;
          }
        }
        assertThat(keys).isEqualTo(MEGABYTES);
        DeleteRangeRequest deletion =
            DeleteRangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
        assertThatThrownBy(() -> client.delete(deletion.toBuilder().setPrevKv(true).build()))
            .hasMessage("RESOURCE_EXHAUSTED: " + EtcdError.DELETE_ANSWER_TOO_LARGE.message());
        assertThat(client.delete(deletion).getDeleted()).isEqualTo(MEGABYTES);
      }
    }
  }
}
