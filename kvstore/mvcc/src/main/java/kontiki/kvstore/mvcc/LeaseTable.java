package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores leases in {@link Table#META}. {@code 'L' id} maps to the granted TTL in seconds, followed
 * by the remaining TTL if there is a checkpoint. There is a {@code 'K' id key} for each attached
 * key. Expiry times are not replicated: the leader tracks them and revokes expired leases.
 */
public final class LeaseTable {
  private static final byte LEASE = 'L';
  private static final byte KEY = 'K';
  private static final int PREFIX = 1 + Long.BYTES;

  /** An estimate of the heap that a key in a list needs besides its bytes. */
  static final int KEY_OBJECT_BYTES = 48;

  private LeaseTable() {}

  /**
   * A lease.
   *
   * @param ttlSeconds the granted TTL
   */
  public record Lease(long id, long ttlSeconds) {}

  /** Returns the lease, or null if it does not exist. */
  public static @Nullable Lease find(EngineView view, long id) {
    byte[] ttl = view.get(Table.META, prefix(LEASE, id));
    return ttl == null ? null : new Lease(id, ByteBuffer.wrap(ttl).getLong());
  }

  /** Returns all leases, sorted by ID. */
  public static List<Lease> all(EngineView view) {
    List<Lease> leases = new ArrayList<>();
    try (Cursor cursor = view.cursor(Table.META, new byte[] {LEASE}, new byte[] {LEASE + 1})) {
      for (; cursor.valid(); cursor.next()) {
        long id = ByteBuffer.wrap(cursor.key(), 1, Long.BYTES).getLong();
        leases.add(new Lease(id, ByteBuffer.wrap(cursor.value()).getLong()));
      }
    }
    return leases;
  }

  /** Returns the keys attached to the lease, in key order. */
  public static List<ByteString> keys(EngineView view, long id) {
    return keys(view, id, ByteString.EMPTY, Long.MAX_VALUE);
  }

  /** Returns the lease's keys from {@code first} on, until they need {@code heapBytes}. */
  static List<ByteString> keys(EngineView view, long id, ByteString first, long heapBytes) {
    List<ByteString> keys = new ArrayList<>();
    try (Cursor cursor = keyCursor(view, id, first)) {
      for (long bytes = 0; cursor.valid() && bytes < heapBytes; cursor.next()) {
        keys.add(keyAt(cursor));
        bytes += keys.getLast().size() + KEY_OBJECT_BYTES;
      }
    }
    return keys;
  }

  static void forEachKey(EngineView view, long id, Consumer<ByteString> action) {
    try (Cursor cursor = keyCursor(view, id, ByteString.EMPTY)) {
      for (; cursor.valid(); cursor.next()) {
        action.accept(keyAt(cursor));
      }
    }
  }

  static Cursor keyCursor(EngineView view, long id, ByteString first) {
    return view.cursor(Table.META, attachment(id, first), next(prefix(KEY, id)));
  }

  static ByteString keyAt(Cursor cursor) {
    byte[] key = cursor.key();
    return ByteString.copyFrom(key, PREFIX, key.length - PREFIX);
  }

  /**
   * Returns the part of the pending writes to {@link Table#META} that attaches or detaches keys.
   */
  static NavigableMap<byte[], byte[]> attachmentsIn(NavigableMap<byte[], byte[]> meta) {
    return meta.subMap(new byte[] {KEY}, true, new byte[] {KEY + 1}, false);
  }

  /** Returns the remaining TTL in seconds of each lease that has a checkpoint, by ID. */
  static NavigableMap<Long, Long> checkpoints(EngineView view) {
    NavigableMap<Long, Long> remaining = new TreeMap<>();
    try (Cursor cursor = view.cursor(Table.META, new byte[] {LEASE}, new byte[] {LEASE + 1})) {
      for (; cursor.valid(); cursor.next()) {
        ByteBuffer value = ByteBuffer.wrap(cursor.value());
        if (value.capacity() > Long.BYTES) {
          remaining.put(ByteBuffer.wrap(cursor.key()).getLong(1), value.getLong(Long.BYTES));
        }
      }
    }
    return remaining;
  }

  /** Records a lease's remaining TTL, or for 0 removes it. Does nothing for an unknown lease. */
  static void checkpoint(EngineView view, WriteSet writes, long id, long remainingSeconds) {
    Lease lease = find(view, id);
    if (lease != null && remainingSeconds <= 0) {
      grant(writes, lease);
    } else if (lease != null) {
      ByteBuffer value = ByteBuffer.allocate(2 * Long.BYTES).putLong(lease.ttlSeconds());
      writes.put(Table.META, prefix(LEASE, id), value.putLong(remainingSeconds).array());
    }
  }

  /** Returns the distinct IDs of the leases that have keys attached. */
  static List<Long> idsWithKeys(EngineView view) {
    List<Long> ids = new ArrayList<>();
    try (Cursor cursor = view.cursor(Table.META, new byte[] {KEY}, new byte[] {KEY + 1})) {
      for (; cursor.valid(); cursor.next()) {
        long id = ByteBuffer.wrap(cursor.key(), 1, Long.BYTES).getLong();
        if (ids.isEmpty() || ids.getLast() != id) {
          ids.add(id);
        }
      }
    }
    return ids;
  }

  static void grant(WriteSet writes, Lease lease) {
    writes.put(
        Table.META,
        prefix(LEASE, lease.id()),
        ByteBuffer.allocate(Long.BYTES).putLong(lease.ttlSeconds()).array());
  }

  static void revoke(WriteSet writes, long id) {
    writes.delete(Table.META, prefix(LEASE, id));
  }

  /** Moves a key from one lease to another. ID 0 means no lease. */
  static void move(WriteSet writes, ByteString key, long from, long to) {
    if (from == to) {
      return;
    }
    if (from != 0) {
      writes.delete(Table.META, attachment(from, key));
    }
    if (to != 0) {
      writes.put(Table.META, attachment(to, key), new byte[0]);
    }
  }

  private static byte[] attachment(long id, ByteString key) {
    byte[] bytes = Arrays.copyOf(prefix(KEY, id), PREFIX + key.size());
    key.copyTo(bytes, PREFIX);
    return bytes;
  }

  private static byte[] prefix(byte kind, long id) {
    return ByteBuffer.allocate(PREFIX).put(kind).putLong(id).array();
  }

  /** Returns the first key after all keys with this prefix. The kind byte prevents overflow. */
  private static byte[] next(byte[] prefix) {
    byte[] next = prefix.clone();
    for (int i = next.length - 1; ++next[i] == 0; ) {
      i--;
    }
    return next;
  }
}
