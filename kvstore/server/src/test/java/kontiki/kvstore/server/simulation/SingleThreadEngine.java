package kontiki.kvstore.server.simulation;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import kontiki.kvstore.mvcc.Cursor;
import kontiki.kvstore.mvcc.Engine;
import kontiki.kvstore.mvcc.EngineView;
import kontiki.kvstore.mvcc.Table;
import kontiki.kvstore.mvcc.WriteSet;
import org.jspecify.annotations.Nullable;

/** An in-memory engine. Its views see later writes, which is enough if no read spans a write. */
public final class SingleThreadEngine implements Engine, EngineView {
  private final Map<Table, NavigableMap<byte[], byte[]>> tables = new EnumMap<>(Table.class);
  private long cursorSteps;

  public long cursorSteps() {
    return cursorSteps;
  }

  private NavigableMap<byte[], byte[]> table(Table table) {
    return tables.computeIfAbsent(table, _ -> new TreeMap<>(Arrays::compareUnsigned));
  }

  @Override
  public EngineView view() {
    return this;
  }

  @Override
  public void write(WriteSet writes) {
    writes.forEach((table, key, value) -> table(table).compute(key, (_, _) -> value));
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    return table(table).get(key);
  }

  @Override
  public Cursor cursor(Table table, byte[] from, byte @Nullable [] to) {
    var range =
        to == null ? table(table).tailMap(from, true) : table(table).subMap(from, true, to, false);
    return new Cursor() {
      private Map.Entry<byte[], byte[]> at = range.firstEntry();

      @Override
      public boolean valid() {
        return at != null;
      }

      @Override
      public void seek(byte[] key) {
        at = range.ceilingEntry(key);
      }

      @Override
      public void next() {
        cursorSteps++;
        at = range.higherEntry(key());
      }

      @Override
      public byte[] key() {
        return at.getKey();
      }

      @Override
      public byte[] value() {
        return at.getValue();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void checkpoint(Path directory) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long sizeBytes() {
    return 0;
  }

  @Override
  public long sizeInUseBytes() {
    return 0;
  }

  @Override
  public void flush() {}

  @Override
  public void reclaim() {}

  @Override
  public void close() {}
}
