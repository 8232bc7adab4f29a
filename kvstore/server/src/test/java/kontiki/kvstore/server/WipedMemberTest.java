package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that has lost its disk, and with it its votes and acknowledged entries. */
@Tag("long")
class WipedMemberTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;

  @Test
  void formsNoQuorumWithMemberThatLacksWrite() throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, 3)) {
      cluster.stop(1);
      try (KvClient client = cluster.client(2)) {
        client.put(KEY, KEY);
      }
      for (int member = 2; member <= 3; member++) {
        cluster.stop(member);
      }
      TestCluster.wipe(cluster.dataDirectory(3));
      for (int member = 1; member <= 2; member++) {
        // As after kill -9, the member's state exists only in its log.
        TestCluster.wipe(cluster.dataDirectory(member).resolve("member/db"));
      }
      cluster.start(3);
      cluster.start(1);
      try (KvClient client = cluster.client(1)) {
        assertThatThrownBy(() -> client.put(ByteString.copyFromUtf8("other"), KEY))
            .as("only m2 has the first write")
            .isInstanceOf(StatusRuntimeException.class);
      }
      cluster.start(2);
      assertThat(cluster.awaitFault(3)).hasMessageContaining("has run in this cluster before");
      cluster.awaitReady(1);
      try (KvClient client = cluster.client(1)) {
        assertThat(client.range(KeyRange.single("k")).getCount()).isOne();
      }
    }
  }
}
