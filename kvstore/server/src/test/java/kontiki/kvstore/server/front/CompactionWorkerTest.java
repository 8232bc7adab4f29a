package kontiki.kvstore.server.front;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Compactor;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionWorkerTest {
  private static final HeaderIds IDS = new HeaderIds(1, 2);
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final int MANY = 400;
  private static final int FEW = 20;

  @TempDir Path directory;

  @Test
  void continuesAfterStoreIsReplaced() throws Exception {
    MvccStore first = store("first", MANY);
    try (MvccStore second = store("second", FEW)) {
      AtomicReference<MvccStore> current = new AtomicReference<>(first);
      try (CompactionWorker compaction =
          new CompactionWorker(current::get, 1, Duration.ofMillis(20))) {
        compaction.start();
        compaction.replaced(MANY);
        CompletableFuture<Void> all = compaction.whenFinished(MANY);
        assertThatThrownBy(() -> all.get(200, TimeUnit.MILLISECONDS))
            .isInstanceOf(TimeoutException.class);
        current.set(second);
        first.close();
        compaction.replaced(FEW);
        compaction.whenFinished(FEW).get(1, TimeUnit.MINUTES);
        assertThat(compaction.removedCount()).isBetween(FEW - 1L, MANY - 1L);
        assertThat(new Compactor(second.engine()).step(1)).as("no work is pending").isTrue();
      }
    }
  }

  /**
   * Creates a store with one key written the given number of times, compacted at the second-to-last
   * revision.
   */
  private MvccStore store(String name, int revision) {
    MvccStore store =
        new MvccStore(RocksEngine.open(directory.resolve(name), RocksSettings.TINY), IDS);
    List<Command> commands = new ArrayList<>();
    for (int i = 1; i <= revision; i++) {
      commands.add(new Command.Put(PutRequest.newBuilder().setKey(KEY).build()));
    }
    commands.add(new Command.Compact(revision));
    var _ = store.apply(1, 1, new Entry(new Entry.Origin(2, 1, 1), 0, commands), false);
    return store;
  }
}
