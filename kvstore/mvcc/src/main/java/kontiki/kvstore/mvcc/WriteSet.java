package kontiki.kvstore.mvcc;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The puts and deletes of one atomic write. The last write to a key wins, and pending writes can be
 * read. The set takes ownership of the arrays passed to it. Not thread-safe.
 */
public final class WriteSet {
  private static final byte[] DELETED = new byte[0];

  /** An estimate of the heap that a write needs besides its key and value. */
  private static final int OBJECT_BYTES = 80;

  private final EnumMap<Table, NavigableMap<byte[], byte[]>> tables = new EnumMap<>(Table.class);
  private long heapBytes;

  public WriteSet() {
    for (Table table : Table.values()) {
      tables.put(table, new TreeMap<>(Arrays::compareUnsigned));
    }
  }

  @FunctionalInterface
  public interface Visitor {
    /**
     * Visits one write.
     *
     * @param value null for a delete
     */
    void write(Table table, byte[] key, byte @Nullable [] value);
  }

  public void put(Table table, byte[] key, byte[] value) {
    pending(table).put(key, value);
    heapBytes += key.length + value.length + OBJECT_BYTES;
  }

  public void delete(Table table, byte[] key) {
    put(table, key, DELETED);
  }

  /** Returns an upper estimate of the heap for the writes since {@link #takeVersions}. */
  long heapBytes() {
    return heapBytes;
  }

  /** Moves the writes that {@link VersionTables} makes to a new set. */
  WriteSet takeVersions() {
    WriteSet taken = new WriteSet();
    for (Table table : Table.values()) {
      if (table != Table.META) {
        tables.put(table, taken.tables.put(table, pending(table)));
      }
    }
    var attachments = LeaseTable.attachmentsIn(pending(Table.META));
    taken.pending(Table.META).putAll(attachments);
    attachments.clear();
    heapBytes = 0;
    return taken;
  }

  public boolean isEmpty() {
    return tables.values().stream().allMatch(Map::isEmpty);
  }

  /** Visits the writes in table order, then key order. */
  public void forEach(Visitor visitor) {
    for (Table table : Table.values()) {
      pending(table)
          .forEach((key, value) -> visitor.write(table, key, isDeleted(value) ? null : value));
    }
  }

  NavigableMap<byte[], byte[]> pending(Table table) {
    return Objects.requireNonNull(tables.get(table));
  }

  /** Returns whether a value from {@link #pending} is the deletion marker. */
  static boolean isDeleted(byte[] value) {
    return value == DELETED;
  }
}
