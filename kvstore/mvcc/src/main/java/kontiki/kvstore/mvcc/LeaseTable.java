package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores leases in {@link Table#META}. {@code 'L' id} maps to the granted TTL in seconds, and there
 * is a {@code 'K' id key} for each attached key. Expiry times are not replicated: the leader tracks
 * them and revokes expired leases.
 */
public final class LeaseTable {
  private static final byte LEASE = 'L';
  private static final byte KEY = 'K';
  private static final int PREFIX = 1 + Long.BYTES;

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
    List<ByteString> keys = new ArrayList<>();
    byte[] from = prefix(KEY, id);
    try (Cursor cursor = view.cursor(Table.META, from, next(from))) {
      for (; cursor.valid(); cursor.next()) {
        byte[] key = cursor.key();
        keys.add(ByteString.copyFrom(key, PREFIX, key.length - PREFIX));
      }
    }
    return keys;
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
