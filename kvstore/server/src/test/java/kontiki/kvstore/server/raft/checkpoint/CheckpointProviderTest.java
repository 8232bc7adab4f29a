package kontiki.kvstore.server.raft.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.raft.PeerMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointProviderTest {
  private static final long FOLLOWER = 7;

  @TempDir Path directory;
  private final List<Throwable> faults = new ArrayList<>();
  private MvccStore store;
  private CheckpointProvider checkpoints;

  @BeforeEach
  void open() throws IOException {
    store =
        new MvccStore(
            RocksEngine.open(directory.resolve("db"), RocksSettings.TINY), new HeaderIds(1, 2));
    checkpoints = new CheckpointProvider(directory.resolve("checkpoints"), faults::add);
  }

  @AfterEach
  void close() {
    store.close();
    assertThat(faults).isEmpty();
  }

  @Test
  void deletesClosedCheckpoint() {
    CheckpointManifest offer = checkpoints.open(FOLLOWER, store);
    checkpoints.close(FOLLOWER);
    assertThat(directory.resolve("checkpoints")).isEmptyDirectory();
    assertThatThrownBy(() -> read(offer)).hasMessageContaining("no longer exists");
  }

  @Test
  void keepsOneCheckpointPerFollower() {
    List<CheckpointManifest> offers = new ArrayList<>();
    for (long follower = 1; follower <= 4; follower++) {
      offers.add(checkpoints.open(follower, store));
    }
    assertThat(offers).allSatisfy(offer -> assertThat(read(offer)).isNotEmpty());
    CheckpointManifest again = checkpoints.open(1, store);
    assertThat(read(again)).isNotEmpty();
    assertThatThrownBy(() -> read(offers.getFirst())).hasMessageContaining("no longer exists");
  }

  private byte[] read(CheckpointManifest offer) {
    return checkpoints.read(new PeerMessage.CheckpointRead(offer.id(), 1, 0, 1));
  }
}
