package kontiki.kvstore.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Compactor;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.FormatMigration;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.Table;
import kontiki.kvstore.mvcc.WriteSet;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.simulation.SimulatedProcess;
import kontiki.kvstore.server.simulation.SimulationClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageRewriterTest {
  private static final int KEYS = 5_000;

  @TempDir Path directory;
  private final SimulationClock clock = new SimulationClock(1);
  private final AtomicLong freeBytes = new AtomicLong();
  private MvccStore store;
  private final StorageRewriter rewriter =
      new StorageRewriter(() -> store, freeBytes::get, new SimulatedProcess(clock));

  @BeforeEach
  void load() {
    open();
    apply(IntStream.range(0, KEYS).mapToObj(StorageRewriterTest::put).toList());
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void migratesOnlyOnceTheDiskHasTheSpace() {
    WriteSet unfinishedMigration = new WriteSet();
    unfinishedMigration.put(Table.META, new byte[] {'V'}, new byte[0]);
    store.engine().write(unfinishedMigration);
    store.engine().flush();
    store.close();
    open();
    FormatMigration migration = new FormatMigration(store);
    freeBytes.set(KEYS);
    rewriter.start();
    clock.advance(10_000);
    assertThat(migration.isPending()).isTrue();
    freeBytes.set(1_000L * KEYS);
    clock.advance(10_000);
    assertThat(migration.isPending()).isFalse();
  }

  @Test
  void dropsTheRecordsOfDeletedKeysIfTheDiskHasTheSpace() {
    rewriter.start();
    var all = DeleteRangeRequest.newBuilder().setKey(KeyRange.ZERO).setRangeEnd(KeyRange.ZERO);
    apply(List.of(new Command.DeleteRange(all.build()), put(0), new Command.Compact(KEYS + 3)));
    Compactor compactor = new Compactor(store.engine());
    while (!compactor.step(KEYS)) {
      rewriter.changed();
    }
    clock.advance(10_000);
    assertThat(store.engine().stats(Table.HISTORY).records()).isGreaterThan(KEYS);
    freeBytes.set(Long.MAX_VALUE);
    rewriter.changed();
    clock.advance(10_000);
    for (Table table : Table.values()) {
      assertThat(store.engine().stats(table).records()).as("%s", table).isLessThan(20);
    }
  }

  private void open() {
    store = new MvccStore(RocksEngine.open(directory, RocksSettings.DEFAULT), new HeaderIds(1, 2));
  }

  private static Command put(int key) {
    return new Command.Put(
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + key)).build());
  }

  private void apply(List<Command> commands) {
    Entry entry = new Entry(new Entry.Origin(1, 1, 1), 0, commands);
    store.apply(store.state().appliedIndex() + 1, 1, entry, false);
  }
}
