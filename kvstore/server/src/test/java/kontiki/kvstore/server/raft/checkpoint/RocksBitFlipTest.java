package kontiki.kvstore.server.raft.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.mvcc.Cursor;
import kontiki.kvstore.mvcc.Engine;
import kontiki.kvstore.mvcc.EngineView;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.Table;
import kontiki.kvstore.mvcc.WriteSet;
import kontiki.kvstore.mvcc.rocks.EngineException;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.storage.CorruptionErrors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Flips random bits in each kind of RocksDB file. The write-ahead log and the lock file are empty.
 * Each case says whether RocksDB reads the file, so that some flips must be detected.
 */
@Tag("long")
class RocksBitFlipTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int FLIPS = Integer.getInteger("flips", 30);

  @TempDir Path directory;
  private final Random random = new Random(SEED);

  private final List<Throwable> faults = new ArrayList<>();

  /** The content after each flush. */
  private final List<List<String>> flushed = new ArrayList<>();

  /** A damaged MANIFEST can look like a torn one. The Raft log check covers the lost flushes. */
  @ParameterizedTest
  @CsvSource({
    ".sst,true",
    "MANIFEST,true",
    "CURRENT,true",
    "OPTIONS,false",
    "IDENTITY,false",
    "LOG,false"
  })
  void opensAFlushedStateOrReportsDamage(String kind, boolean isRead) throws IOException {
    int detected = 0;
    for (int i = 0; i < FLIPS; i++) {
      create().close();
      String flip = flipBit(kind);
      try (Engine engine = open("db")) {
        assertThat(content(engine))
            .as(flip)
            .isIn(kind.equals("MANIFEST") ? flushed : List.of(flushed.getLast()));
      } catch (EngineException e) {
        assertThat(CorruptionErrors.find(e)).as("the advice after %s: %s", flip, e).isNotNull();
        detected++;
      }
    }
    assertThat(detected > 0).isEqualTo(isRead);
  }

  @ParameterizedTest
  @CsvSource({".sst,true", "MANIFEST,true", "CURRENT,false", "OPTIONS,false", "IDENTITY,false"})
  void sendsAnIntactCheckpointOrReportsDamage(String kind, boolean isRead) throws IOException {
    int detected = 0;
    for (int i = 0; i < FLIPS; i++) {
      faults.clear();
      var provider = new CheckpointProvider(directory.resolve("checkpoints"), faults::add);
      MvccStore store = create();
      String flip = flipBit(kind);
      try (store) {
        copy(provider, provider.open(2, store));
        try (Engine copy = open("copy")) {
          assertThat(content(copy)).as(flip).isEqualTo(flushed.getLast());
        }
      } catch (EngineException e) {
        assertThat(faults).as("the sender's faults after %s", flip).contains(e);
        assertThat(CorruptionErrors.find(e)).as("the advice after %s: %s", flip, e).isNotNull();
        detected++;
      }
    }
    assertThat(detected > 0).isEqualTo(isRead);
  }

  @Test
  void rejectsManifestRecordOfAnInvalidType() throws IOException {
    create().close();
    Path db = directory.resolve("db");
    Path manifest = db.resolve(Files.readString(db.resolve("CURRENT")).strip());
    byte[] bytes = Files.readAllBytes(manifest);
    int secondRecord = 7 + (bytes[4] & 0xff);
    bytes[secondRecord + 6] ^= 4;
    Files.write(manifest, bytes);
    assertThatThrownBy(() -> open("db")).hasMessageContaining("has an invalid record");
  }

  private MvccStore create() throws IOException {
    DurableFiles.deleteTree(directory.resolve("db"));
    MvccStore store = openStore();
    flushed.clear();
    flushed.add(List.of());
    for (byte index = 0; index < 2; index++) {
      WriteSet writes = new WriteSet();
      for (Table table : Table.values()) {
        byte[] value = new byte[200];
        random.nextBytes(value);
        // In the history, this key sorts before all revisions, so opening does not undo it.
        writes.put(table, new byte[] {0, 0, 0, 0, 0, 0, 0, index}, value);
      }
      store.engine().write(writes);
      store.skip(index, 1);
      store.engine().flush();
      flushed.add(content(store.engine()));
    }
    // Leaves no background compaction that could replace the damaged file.
    store.reclaim();
    store.close();
    return openStore();
  }

  private MvccStore openStore() {
    return new MvccStore(
        RocksEngine.open(directory.resolve("db"), RocksSettings.DEFAULT, faults::add),
        new HeaderIds(1, 2));
  }

  private Engine open(String name) {
    return RocksEngine.open(directory.resolve(name), RocksSettings.DEFAULT);
  }

  private void copy(CheckpointProvider provider, CheckpointManifest offer) throws IOException {
    DurableFiles.deleteTree(directory.resolve("copy"));
    Path copy = Files.createDirectory(directory.resolve("copy"));
    for (int i = 0; i < offer.files().size(); i++) {
      Files.write(
          copy.resolve(offer.files().get(i).name()),
          provider.read(new PeerMessage.CheckpointRead(offer.id(), i, 0, Integer.MAX_VALUE)));
    }
  }

  /** Also looks up each key, which uses the Bloom filters. */
  private static List<String> content(Engine engine) {
    List<String> content = new ArrayList<>();
    try (EngineView view = engine.view()) {
      for (Table table : Table.values()) {
        try (Cursor cursor = view.cursor(table, new byte[0], null)) {
          for (; cursor.valid(); cursor.next()) {
            assertThat(view.get(table, cursor.key())).isEqualTo(cursor.value());
            content.add(
                HexFormat.of().formatHex(cursor.key())
                    + "="
                    + HexFormat.of().formatHex(cursor.value()));
          }
        }
      }
    }
    return content;
  }

  private String flipBit(String kind) throws IOException {
    List<Path> files;
    try (Stream<Path> list = Files.list(directory.resolve("db"))) {
      files = list.filter(file -> file.getFileName().toString().contains(kind)).sorted().toList();
    }
    Path file = files.get(random.nextInt(files.size()));
    byte[] bytes = Files.readAllBytes(file);
    int bit = random.nextInt(8 * bytes.length);
    bytes[bit / 8] ^= (byte) (1 << (bit % 8));
    Files.write(file, bytes);
    return "bit %d of %s (seed %d)".formatted(bit, file.getFileName(), SEED);
  }
}
