package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.backup.Backup;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.mvcc.FormatMigration;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.snapshot.SnapshotRestorer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that datastore files written by an earlier release open intact. */
class ReleaseCompatibilityTest {
  private static final Path FILES =
      Path.of(System.getProperty("kontiki.root", "../.."), "tests/released/0.1.0-ab31718");

  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(KeyRange.all().key())
          .setRangeEnd(KeyRange.all().end())
          .build();

  /** Written after the backup and the snapshot. */
  private static final String LAST = "after";

  @TempDir Path directory;

  @Test
  void opensDataDirectoryOfKilledMember() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Files.move(unpack("store-data", directory).resolve("data"), cluster.dataDirectory(1));
      cluster.startAll();
      FormatMigration migration = new FormatMigration(cluster.server(1).node().store());
      TestCluster.await("the migration", () -> !migration.isPending());
      try (KvClient client = cluster.client(1)) {
        RangeResponse all = client.range(ALL);
        assertThat(contents(all)).isEqualTo(expected());
        assertThat(all.getHeader().getRevision()).isEqualTo(46);
        assertThat(client.range(ALL.toBuilder().setRevision(20).build()).getKvsList()).isNotEmpty();
        assertThatThrownBy(() -> client.range(ALL.toBuilder().setRevision(19).build()))
            .isInstanceOf(StatusRuntimeException.class)
            .hasMessageContaining(EtcdError.COMPACTED.message());
      }
    }
  }

  @Test
  void restoresSnapshot() throws IOException {
    Path engine = directory.resolve("db");
    SnapshotRestorer.Summary summary =
        SnapshotRestorer.run(
            FILES.resolve("snapshot.db"), engine, new SnapshotRestorer.Options(0, true));
    assertThat(summary.revision()).isEqualTo(45);
    assertThat(contents(engine)).isEqualTo(expectedBefore());
  }

  @Test
  void restoresBackup() throws IOException, InterruptedException {
    Path engine = directory.resolve("db");
    Backup backup = new Backup(unpack("store-backup", directory).resolve("backup"));
    SnapshotRestorer.Summary summary =
        SnapshotRestorer.run(backup.newest(), engine, new SnapshotRestorer.Options(0, true));
    assertThat(summary.revision()).isEqualTo(45);
    assertThat(summary.warnings()).isEmpty();
    assertThat(contents(engine)).isEqualTo(expectedBefore());
  }

  static Path unpack(String name, Path directory) throws IOException, InterruptedException {
    Process tar =
        new ProcessBuilder(
                "tar",
                "xzf",
                FILES.resolve(name + ".tar.gz").toString(),
                "-C",
                directory.toString())
            .inheritIO()
            .start();
    assertThat(tar.waitFor()).isZero();
    return directory;
  }

  static TreeMap<String, String> contents(Path engine) {
    try (MvccStore store =
            new MvccStore(RocksEngine.open(engine, RocksSettings.TINY), new HeaderIds(1, 2));
        StoreView view = store.view()) {
      return contents(view.range(ALL));
    }
  }

  private static TreeMap<String, String> contents(RangeResponse all) {
    TreeMap<String, String> contents = new TreeMap<>();
    all.getKvsList().forEach(kv -> contents.put(text(kv.getKey()), text(kv.getValue())));
    return contents;
  }

  private static String text(ByteString bytes) {
    return bytes.toStringUtf8();
  }

  /** One line for each key and one for its value. */
  static TreeMap<String, String> expected() throws IOException {
    List<String> lines = Files.readAllLines(FILES.resolve("keys.txt"));
    TreeMap<String, String> expected = new TreeMap<>();
    for (int i = 0; i < lines.size(); i += 2) {
      expected.put(lines.get(i), lines.get(i + 1));
    }
    return expected;
  }

  private static TreeMap<String, String> expectedBefore() throws IOException {
    TreeMap<String, String> expected = expected();
    assertThat(expected.remove(LAST)).isNotNull();
    return expected;
  }
}
