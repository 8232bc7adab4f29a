package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.process.CommandRunner;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.bolt.SnapshotDigest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoppedMemberSnapshotTest {
  private static final String VALUE = "only-in-the-raft-log";

  @TempDir Path directory;

  @Test
  void hasTheWritesThatACrashedMemberHasOnlyInItsLog() throws Exception {
    Path crashed = directory.resolve("crashed");
    Path file = directory.resolve("snapshot.db");
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1)) {
      client.put(ByteString.copyFromUtf8("key"), ByteString.copyFromUtf8(VALUE));
      Path data = cluster.dataDirectory(1);
      assertThatThrownBy(() -> StoppedMemberSnapshot.save(data, file))
          .hasMessageContaining("is in use by another process");
      assertThat(StoppedMemberSnapshot.clusterId(data))
          .hasValue(client.status().getHeader().getClusterId());
      CommandRunner.run("cp", "-a", data.toString(), crashed.toString());
    }

    StoppedMemberSnapshot.save(crashed, file);

    try (FileChannel saved = FileChannel.open(file)) {
      assertThat(SnapshotDigest.check(saved)).isEqualTo(SnapshotDigest.SOUND);
    }
    assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).contains(VALUE);
    assertThat(OfflineMaintenance.checksum(crashed, 0).keys()).as("the member's own keys").isZero();
  }

  @Test
  void refusesADamagedMember() throws Exception {
    Path file = directory.resolve("snapshot.db");
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      cluster.stop(1);
      Path data = cluster.dataDirectory(1);
      Files.writeString(data.resolve("member/db/CURRENT"), "damaged");

      assertThatThrownBy(() -> StoppedMemberSnapshot.save(data, file))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot read " + data);
    }
    assertThat(file).doesNotExist();
  }
}
