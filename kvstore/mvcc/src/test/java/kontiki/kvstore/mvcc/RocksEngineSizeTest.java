package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksEngineSizeTest {
  private static final int VALUE_BYTES = 100_000;

  /** Otherwise a read during a defragmentation would double the size, and raise NOSPACE. */
  @Test
  void replacedFilesThatAreStillBeingReadDoNotCount(@TempDir Path directory) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(1).nextBytes(value);
    try (Engine engine = RocksEngine.open(directory, RocksSettings.DEFAULT)) {
      for (int i = 0; i < 2; i++) {
        WriteSet writes = new WriteSet();
        writes.put(Table.HISTORY, new byte[] {1}, value);
        engine.write(writes);
        engine.flush();
      }
      try (EngineView view = engine.view();
          var _ = view.cursor(Table.HISTORY, new byte[0], null)) {
        engine.reclaim();

        assertThat(engine.sizeBytes()).isBetween((long) VALUE_BYTES, VALUE_BYTES * 3L / 2);
      }
    }
  }

  @Test
  void aLongScanDoesNotKeepTheFilesThatACompactionHasReplaced(@TempDir Path data)
      throws IOException {
    int keys = 10_000;
    try (RocksEngine engine = RocksEngine.open(data, RocksSettings.DEFAULT)) {
      for (int half = 0; half < 2; half++) {
        WriteSet writes = new WriteSet();
        for (int key = half; key < keys; key += 2) {
          writes.put(Table.LATEST, bytes(key), new byte[100]);
        }
        engine.write(writes);
        engine.flush();
      }
      List<Path> replaced = tableFiles(data);
      try (EngineView view = engine.view();
          Cursor cursor = view.cursor(Table.LATEST, new byte[0], null)) {
        WriteSet deletion = new WriteSet();
        deletion.delete(Table.LATEST, bytes(keys - 1));
        engine.write(deletion);
        engine.reclaim();
        assertThat(tableFiles(data)).containsAll(replaced);

        for (int key = 0; key < keys; key++) {
          assertThat(cursor.key()).isEqualTo(bytes(key));
          cursor.next();
        }

        assertThat(cursor.valid()).isFalse();
        assertThat(tableFiles(data)).doesNotContainAnyElementsOf(replaced);
      }
    }
  }

  private static byte[] bytes(int key) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
  }

  private static List<Path> tableFiles(Path data) throws IOException {
    try (Stream<Path> files = Files.list(data)) {
      return files.filter(file -> file.toString().endsWith(".sst")).toList();
    }
  }
}
