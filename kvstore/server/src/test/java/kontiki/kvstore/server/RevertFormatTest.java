package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.mvcc.EngineView;
import kontiki.kvstore.mvcc.Table;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevertFormatTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final ByteString VALUE = ByteString.copyFromUtf8("the value");

  @TempDir Path directory;

  @Test
  void convertsOnlyAStoppedMemberWhichCanBeUpgradedAgain() throws Exception {
    try (TestCluster cluster = TestCluster.started(directory, 1)) {
      try (KvClient client = cluster.client(1)) {
        client.put(KEY, VALUE);
      }
      Path data = cluster.dataDirectory(1);
      assertThatThrownBy(() -> OfflineMaintenance.revertFormat(data))
          .hasMessageContaining("is in use by another process");
      cluster.stop(1);
      OfflineMaintenance.revertFormat(data);
      try (RocksEngine engine = RocksEngine.open(data.resolve("member/db"), RocksSettings.TINY);
          EngineView view = engine.view()) {
        assertThat(view.get(Table.META, new byte[] {'S'})).startsWith(1);
        assertThat(view.get(Table.LATEST, KEY.toByteArray())).endsWith(VALUE.toByteArray());
      }
      cluster.start(1);
      cluster.awaitReady(1);
      try (KvClient client = cluster.client(1)) {
        assertThat(client.range(KeyRange.single(KEY)).getKvs(0).getValue()).isEqualTo(VALUE);
      }
    }
  }
}
