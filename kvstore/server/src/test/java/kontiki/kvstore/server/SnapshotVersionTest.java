package kontiki.kvstore.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.bolt.BoltReader;
import kontiki.kvstore.api.pb.SnapshotRequest;
import kontiki.kvstore.api.pb.SnapshotResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotVersionTest {
  @TempDir Path directory;

  /** etcd 3.6 refuses a database with a later storage version, and 3.7 accepts this one. */
  @Test
  void snapshotHasStorageVersionOfEtcd36() throws IOException, InterruptedException {
    Path file = directory.resolve("snapshot.db");
    try (TestCluster cluster = TestCluster.started(directory, 1);
        KvClient client = cluster.client(1);
        OutputStream out = Files.newOutputStream(file)) {
      var chunks = client.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
      while (chunks.hasNext()) {
        SnapshotResponse chunk = chunks.next();
        assertThat(chunk.getVersion()).isEqualTo("3.6.0");
        chunk.getBlob().writeTo(out);
      }
    }
    Map<String, String> meta = new TreeMap<>();
    try (FileChannel database = FileChannel.open(file)) {
      new BoltReader(database)
          .forEach(
              "meta", (key, value) -> meta.put(new String(key, UTF_8), new String(value, UTF_8)));
    }
    assertThat(meta).containsEntry("storageVersion", "3.6.0");
  }
}
