package kontiki.kvstore.mvcc;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Wraps an engine to count the work that it is asked to do, and to observe each write. */
final class RecordingEngine implements Engine {
  private final Engine engine;
  private Consumer<WriteSet> afterWrite = _ -> {};
  long operations;
  long bytesRead;
  long bytesWritten;
  long largestWrite;

  RecordingEngine(Engine engine) {
    this.engine = engine;
  }

  void afterWrite(Consumer<WriteSet> observer) {
    afterWrite = observer;
  }

  void reset() {
    operations = 0;
    bytesRead = 0;
    bytesWritten = 0;
    largestWrite = 0;
  }

  /** Returns what would be on disk if the process crashed now. */
  static MemoryEngine copy(Engine engine) {
    WriteSet writes = new WriteSet();
    try (EngineView view = engine.view()) {
      for (Table table : Table.values()) {
        try (Cursor cursor = view.cursor(table, new byte[0], null)) {
          for (; cursor.valid(); cursor.next()) {
            writes.put(table, cursor.key(), cursor.value());
          }
        }
      }
    }
    MemoryEngine copy = new MemoryEngine();
    copy.write(writes);
    return copy;
  }

  static List<String> content(Engine engine) {
    List<String> records = new ArrayList<>();
    HexFormat hex = HexFormat.of();
    try (EngineView view = engine.view()) {
      for (Table table : Table.values()) {
        try (Cursor cursor = view.cursor(table, new byte[0], null)) {
          for (; cursor.valid(); cursor.next()) {
            records.add(
                table + " " + hex.formatHex(cursor.key()) + " " + hex.formatHex(cursor.value()));
          }
        }
      }
    }
    return records;
  }

  @Override
  public void write(WriteSet writes) {
    long before = bytesWritten;
    writes.forEach((_, key, value) -> {
      operations++;
      bytesWritten += key.length + (value == null ? 0 : value.length);
    });
    largestWrite = Math.max(largestWrite, bytesWritten - before);
    engine.write(writes);
    afterWrite.accept(writes);
  }

  @Override
  public EngineView view() {
    EngineView view = engine.view();
    return new EngineView() {
      @Override
      public byte @Nullable [] get(Table table, byte[] key) {
        operations++;
        byte[] value = view.get(table, key);
        bytesRead += value == null ? 0 : value.length;
        return value;
      }

      @Override
      public Cursor cursor(Table table, byte[] from, byte @Nullable [] to) {
        return new CountingCursor(view.cursor(table, from, to));
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  /** Counts each record that the cursor reaches, because a disk reads it whole. */
  private final class CountingCursor implements Cursor {
    private final Cursor cursor;

    CountingCursor(Cursor cursor) {
      this.cursor = cursor;
      count();
    }

    private void count() {
      operations++;
      bytesRead += cursor.valid() ? cursor.value().length : 0;
    }

    @Override
    public boolean valid() {
      return cursor.valid();
    }

    @Override
    public void seek(byte[] key) {
      cursor.seek(key);
      count();
    }

    @Override
    public void next() {
      cursor.next();
      count();
    }

    @Override
    public byte[] key() {
      return cursor.key();
    }

    @Override
    public byte[] value() {
      return cursor.value();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  @Override
  public void flush() {
    engine.flush();
  }

  @Override
  public void checkpoint(Path directory) {
    engine.checkpoint(directory);
  }

  @Override
  public void reclaim() {
    engine.reclaim();
  }

  @Override
  public long sizeBytes() {
    return engine.sizeBytes();
  }

  @Override
  public long sizeInUseBytes() {
    return engine.sizeInUseBytes();
  }

  @Override
  public void close() {
    engine.close();
  }
}
