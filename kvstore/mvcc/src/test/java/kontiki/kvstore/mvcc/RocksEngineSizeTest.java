package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Random;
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
}
