package kontiki.kvstore.mvcc;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * Overlays a {@link WriteSet} on a view, so that each command in a log entry sees the writes of
 * earlier commands before they reach the engine. Cursors do not see writes made after they were
 * positioned. Closing the overlay leaves the base view open. Not thread-safe.
 */
final class OverlayView implements EngineView {
  private EngineView base;
  private final WriteSet writes;

  OverlayView(EngineView base, WriteSet writes) {
    this.base = base;
    this.writes = writes;
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    byte[] pending = writes.pending(table).get(key);
    if (pending != null) {
      return WriteSet.isDeleted(pending) ? null : pending;
    }
    return base.get(table, key);
  }

  @Override
  public List<byte @Nullable []> getAll(Table table, List<byte[]> keys) {
    return keys.stream().anyMatch(writes.pending(table)::containsKey)
        ? EngineView.super.getAll(table, keys)
        : base.getAll(table, keys);
  }

  /** Replaces the base view, after pending writes were moved to the engine. */
  void rebase(EngineView newBase) {
    base = newBase;
  }

  @Override
  public Cursor cursor(Table table, byte[] from, byte @Nullable [] to) {
    Cursor baseCursor = base.cursor(table, from, to);
    NavigableMap<byte[], byte[]> pending = writes.pending(table);
    boolean empty = to != null && Arrays.compareUnsigned(from, to) >= 0;
    if (pending.isEmpty() || empty) {
      return baseCursor;
    }
    NavigableMap<byte[], byte[]> part =
        to == null ? pending.tailMap(from, true) : pending.subMap(from, true, to, false);
    return part.isEmpty() ? baseCursor : new MergingCursor(baseCursor, part, from);
  }

  @Override
  public void close() {}

  private static final class MergingCursor implements Cursor {
    private final Cursor baseCursor;
    private final NavigableMap<byte[], byte[]> pending;
    private final byte[] from;
    private Iterator<Map.Entry<byte[], byte[]>> pendingIterator;
    private Map.@Nullable Entry<byte[], byte[]> pendingEntry;
    private boolean atPending;

    MergingCursor(Cursor baseCursor, NavigableMap<byte[], byte[]> pending, byte[] from) {
      this.baseCursor = baseCursor;
      this.pending = pending;
      this.from = from;
      this.pendingIterator = pending.entrySet().iterator();
      this.pendingEntry = pendingIterator.hasNext() ? pendingIterator.next() : null;
      moveToVisibleEntry();
    }

    @Override
    public boolean valid() {
      return pendingEntry != null || baseCursor.valid();
    }

    @Override
    public void seek(byte[] key) {
      byte[] start = Arrays.compareUnsigned(key, from) < 0 ? from : key;
      baseCursor.seek(start);
      pendingIterator = pending.tailMap(start, true).entrySet().iterator();
      pendingEntry = pendingIterator.hasNext() ? pendingIterator.next() : null;
      moveToVisibleEntry();
    }

    @Override
    public void next() {
      if (atPending) {
        advancePending();
      } else {
        baseCursor.next();
      }
      moveToVisibleEntry();
    }

    @Override
    public byte[] key() {
      return atPending && pendingEntry != null ? pendingEntry.getKey() : baseCursor.key();
    }

    @Override
    public byte[] value() {
      return atPending && pendingEntry != null ? pendingEntry.getValue() : baseCursor.value();
    }

    @Override
    public void close() {
      baseCursor.close();
    }

    /** Selects the source with the smaller key, skipping deleted and overwritten entries. */
    private void moveToVisibleEntry() {
      atPending = false;
      while (pendingEntry != null) {
        int order =
            baseCursor.valid()
                ? Arrays.compareUnsigned(pendingEntry.getKey(), baseCursor.key())
                : -1;
        if (order > 0) {
          return;
        }
        if (order == 0) {
          baseCursor.next();
        }
        if (!WriteSet.isDeleted(pendingEntry.getValue())) {
          atPending = true;
          return;
        }
        advancePending();
      }
    }

    private void advancePending() {
      pendingEntry = pendingIterator.hasNext() ? pendingIterator.next() : null;
    }
  }
}
