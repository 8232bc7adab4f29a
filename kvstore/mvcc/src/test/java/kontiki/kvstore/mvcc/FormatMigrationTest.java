package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormatMigrationTest {
  private static final HeaderIds IDS = new HeaderIds(7, 8);
  private static final int VALUE_BYTES = 300_000;
  private static final int KEYS = 30;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void servesAnyMixOfBothFormats(long seed) {
    Random random = new Random(seed);
    RandomCommandGenerator commands = new RandomCommandGenerator(random);
    Engine disk = new MemoryEngine();
    MvccStore store = new MvccStore(disk, IDS);
    try (MvccStore twin = new MvccStore(new MemoryEngine(), IDS)) {
      for (int index = 0; index < 400; index++) {
        Entry entry = commands.entry(twin.state());
        assertThat(store.apply(index, 1, entry, true).outcomes())
            .isEqualTo(twin.apply(index, 1, entry, true).outcomes());
        if (random.nextInt(15) == 0) {
          toFormat6(store);
          store = new MvccStore(disk, IDS);
        } else if (random.nextInt(30) == 0) {
          migrate(store);
        }
        RangeRequest range = commands.range(twin.state());
        try (StoreView view = store.view();
            StoreView expected = twin.view()) {
          long revision = twin.state().revision();
          assertThat(view.checksum(revision)).isEqualTo(expected.checksum(revision));
          if (range.getRevision() >= twin.state().compactRevision()) {
            assertThat(view.range(range)).isEqualTo(expected.range(range));
          }
        }
      }
    }
  }

  @Test
  void resumesAfterACrashAtAnyWrite() {
    RecordingEngine engine = new RecordingEngine(new MemoryEngine());
    MvccStore loaded = load(engine);
    List<String> expected = RecordingEngine.content(engine);
    toFormat6(loaded);
    List<Engine> disks = new ArrayList<>();
    engine.afterWrite(_ -> disks.add(RecordingEngine.copy(engine)));
    migrate(new MvccStore(engine, IDS));
    assertThat(disks).hasSizeGreaterThan(5);
    for (Engine disk : disks) {
      try (EngineView view = disk.view()) {
        assertThat(StoreState.isFormat6(view)).as("an earlier release would open it").isFalse();
      }
      migrate(new MvccStore(disk, IDS));
      assertThat(RecordingEngine.content(disk).equals(expected)).isTrue();
    }
  }

  @Test
  void halvesTheSizeOnDiskAndOpeningAloneChangesNothing() {
    try (MvccStore store = load(open())) {
      assertThat(new FormatMigration(store).isPending()).isFalse();
      toFormat6(store);
    }
    new MvccStore(open(), IDS).close();
    try (MvccStore store = new MvccStore(open(), IDS)) {
      try (EngineView view = store.engine().view()) {
        assertThat(StoreState.isFormat6(view)).isTrue();
      }
      long data = (long) KEYS * VALUE_BYTES;
      assertThat(store.engine().sizeBytes()).isGreaterThan(2 * data);
      migrate(store);
      assertThat(store.engine().sizeBytes()).isBetween(data, data + data / 20);
    }
  }

  private Engine open() {
    return RocksEngine.open(directory, RocksSettings.DEFAULT);
  }

  private static MvccStore load(Engine engine) {
    MvccStore store = new MvccStore(engine, IDS);
    Random random = new Random(1);
    for (int i = 0; i < KEYS; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("k" + i))
              .setValue(ByteString.copyFrom(value))
              .build();
      store.apply(
          i, 1, new Entry(new Entry.Origin(1, 1, 1), 0, List.of(new Command.Put(put))), false);
    }
    return store;
  }

  private static void migrate(MvccStore store) {
    FormatMigration migration = new FormatMigration(store);
    while (migration.isPending()) {
      if (migration.step()) {
        migration.finish();
      }
    }
  }

  /**
   * Stores each live value in {@link Table#LATEST} too, and removes the index entries of superseded
   * versions, as format 6 did.
   */
  private static void toFormat6(MvccStore store) {
    WriteSet writes = new WriteSet();
    byte[] state = store.state().encode();
    state[0] = 1;
    writes.put(Table.META, StoreState.KEY, state);
    writes.delete(Table.META, FormatMigration.PROGRESS);
    try (EngineView view = store.engine().view();
        IndexIterator keys = new IndexIterator(view, KeyRange.all(), IndexIterator.HEAD)) {
      ValueLoader values =
          new ValueLoader(
              view,
              (key, value) -> writes.put(Table.LATEST, key.key().toByteArray(), value.bytes()));
      for (IndexEntry entry; (entry = keys.next()) != null; ) {
        values.add(entry);
      }
      values.finish();
    }
    try (EngineView view = store.engine().view();
        Cursor cursor = view.cursor(Table.SUPERSEDED, new byte[0], null)) {
      for (; cursor.valid(); cursor.next()) {
        writes.put(Table.SUPERSEDED, cursor.key(), Arrays.copyOf(cursor.value(), Revision.BYTES));
      }
    }
    store.engine().write(writes);
    store.engine().flush();
  }
}
