package kontiki.kvstore.mvcc.rocks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import kontiki.kvstore.mvcc.Cursor;
import kontiki.kvstore.mvcc.EngineView;
import kontiki.kvstore.mvcc.Table;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** A RocksDB snapshot. */
final class RocksView implements EngineView {
  private static final int HISTORY_READAHEAD_BYTES = 64 << 10;

  /**
   * An iterator keeps the files that it started with, even if a compaction has replaced them. On a
   * nearly full disk, a long scan would use up the reserve that way. So a cursor gets a new
   * iterator for the same snapshot after this many steps.
   */
  private static final int STEPS_PER_ITERATOR = 4_096;

  private final RocksEngine engine;
  private final RocksDB db;
  private final Snapshot snapshot;
  private final ReadOptions options;

  RocksView(RocksEngine engine, RocksDB db) {
    this.engine = engine;
    this.db = db;
    this.snapshot = db.getSnapshot();
    this.options = new ReadOptions().setSnapshot(snapshot);
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    try {
      return db.get(engine.family(table), options, key);
    } catch (RocksDBException e) {
      throw engine.failure("cannot read the store's data", e);
    }
  }

  @Override
  public List<byte @Nullable []> getAll(Table table, List<byte[]> keys) {
    List<ColumnFamilyHandle> families = Collections.nCopies(keys.size(), engine.family(table));
    List<byte @Nullable []> values;
    try {
      values = new ArrayList<>(db.multiGetAsList(options, families, keys));
    } catch (RocksDBException e) {
      throw engine.failure("cannot read the store's data", e);
    }
    // RocksDB also returns null for a key that it failed to read. A single read reports the error.
    for (int i = 0; i < keys.size(); i++) {
      if (values.get(i) == null) {
        values.set(i, get(table, keys.get(i)));
      }
    }
    return values;
  }

  @Override
  public Cursor cursor(Table table, byte[] from, byte @Nullable [] to) {
    return new RocksCursor(table, from, to);
  }

  @Override
  public void close() {
    options.close();
    db.releaseSnapshot(snapshot);
    engine.release();
  }

  private final class RocksCursor implements Cursor {
    private final ReadOptions bounded;
    private final Slice lower;
    private final @Nullable Slice upper;
    private final ColumnFamilyHandle family;
    private RocksIterator iterator;
    private int steps;
    private boolean valid;

    RocksCursor(Table table, byte[] from, byte @Nullable [] to) {
      bounded = new ReadOptions().setSnapshot(snapshot);
      if (table == Table.HISTORY) {
        // The history is scanned in long runs, which would evict the index from the cache.
        bounded.setReadaheadSize(HISTORY_READAHEAD_BYTES).setFillCache(false);
      }
      lower = new Slice(from);
      upper = to == null ? null : new Slice(to);
      bounded.setIterateLowerBound(lower);
      if (upper != null) {
        bounded.setIterateUpperBound(upper);
      }
      family = engine.family(table);
      iterator = db.newIterator(family, bounded);
      iterator.seekToFirst();
      check();
    }

    @Override
    public boolean valid() {
      return valid;
    }

    @Override
    public void seek(byte[] key) {
      if (++steps >= STEPS_PER_ITERATOR) {
        steps = 0;
        iterator.close();
        iterator = db.newIterator(family, bounded);
      }
      iterator.seek(key);
      check();
    }

    @Override
    public void next() {
      iterator.next();
      check();
      if (valid && ++steps >= STEPS_PER_ITERATOR) {
        seek(iterator.key());
      }
    }

    @Override
    public byte[] key() {
      return iterator.key();
    }

    @Override
    public byte[] value() {
      return iterator.value();
    }

    @Override
    public int value(byte[] target) {
      return iterator.value(target);
    }

    @Override
    public void close() {
      iterator.close();
      bounded.close();
      lower.close();
      if (upper != null) {
        upper.close();
      }
    }

    /** An iterator becomes invalid both at the end and on an error. */
    private void check() {
      valid = iterator.isValid();
      if (!valid) {
        try {
          iterator.status();
        } catch (RocksDBException e) {
          throw engine.failure("cannot read the store's data", e);
        }
      }
    }
  }
}
