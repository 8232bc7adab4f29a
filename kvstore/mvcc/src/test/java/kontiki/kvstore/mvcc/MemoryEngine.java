package kontiki.kvstore.mvcc;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A simple reference engine: sorted in-memory maps that are copied on every write. Reading from a
 * closed view fails, because the real engine would read freed memory.
 */
final class MemoryEngine implements Engine {
  private Runnable duringNextRead = () -> {};
  private Map<Table, NavigableMap<byte[], byte[]>> tables = new EnumMap<>(Table.class);

  MemoryEngine() {
    for (Table table : Table.values()) {
      tables.put(table, new TreeMap<>(Arrays::compareUnsigned));
    }
  }

  @Override
  public synchronized EngineView view() {
    return new View(tables);
  }

  @Override
  public synchronized void write(WriteSet writes) {
    Map<Table, NavigableMap<byte[], byte[]>> copy = new EnumMap<>(Table.class);
    tables.forEach((table, map) -> copy.put(table, new TreeMap<>(map)));
    writes.forEach((table, key, value) -> {
      if (value == null) {
        copy.get(table).remove(key);
      } else {
        copy.get(table).put(key, value);
      }
    });
    tables = copy;
  }

  /** Runs an action once, in the middle of the next read. */
  void duringNextRead(Runnable event) {
    duringNextRead = event;
  }

  synchronized int size(Table table) {
    return tables.get(table).size();
  }

  @Override
  public void flush() {}

  @Override
  public void checkpoint(Path directory) {
    throw new UnsupportedOperationException("the in-memory engine does not support checkpoints");
  }

  @Override
  public void reclaim() {}

  @Override
  public long sizeBytes() {
    return 0;
  }

  @Override
  public long sizeInUseBytes() {
    return 0;
  }

  @Override
  public void close() {}

  private final class View implements EngineView {
    private final Map<Table, NavigableMap<byte[], byte[]>> tables;
    private volatile boolean closed;

    View(Map<Table, NavigableMap<byte[], byte[]>> tables) {
      this.tables = tables;
    }

    private NavigableMap<byte[], byte[]> read(Table table) {
      Runnable event = duringNextRead;
      duringNextRead = () -> {};
      event.run();
      if (closed) {
        throw new IllegalStateException("the view is closed");
      }
      return tables.get(table);
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
      return read(table).get(key);
    }

    @Override
    public Cursor cursor(Table table, byte[] from, byte @Nullable [] to) {
      return new MapCursor(read(table), from, to);
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private static final class MapCursor implements Cursor {
    private final NavigableMap<byte[], byte[]> map;
    private final byte[] from;
    private final byte @Nullable [] to;
    private Map.@Nullable Entry<byte[], byte[]> at;

    MapCursor(NavigableMap<byte[], byte[]> map, byte[] from, byte @Nullable [] to) {
      this.map = map;
      this.from = from;
      this.to = to;
      settle(map.ceilingEntry(from));
    }

    @Override
    public boolean valid() {
      return at != null;
    }

    @Override
    public void seek(byte[] key) {
      settle(map.ceilingEntry(Arrays.compareUnsigned(key, from) < 0 ? from : key));
    }

    @Override
    public void next() {
      settle(map.higherEntry(at.getKey()));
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

    private void settle(Map.@Nullable Entry<byte[], byte[]> entry) {
      boolean past = entry != null && to != null && Arrays.compareUnsigned(entry.getKey(), to) >= 0;
      at = past ? null : entry;
    }
  }
}
