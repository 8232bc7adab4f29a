package kontiki.kvstore.mvcc.rocks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import kontiki.kvstore.mvcc.Engine;
import kontiki.kvstore.mvcc.EngineView;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.Table;
import kontiki.kvstore.mvcc.TableStats;
import kontiki.kvstore.mvcc.WriteSet;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyMetaData;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.LevelMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksObject;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/**
 * An {@link Engine} backed by RocksDB, with one column family per table. RocksDB's write-ahead log
 * is disabled, because the raft log serves that purpose. All column families are flushed
 * atomically, so a crash leaves the consistent state of some earlier write. Thread-safe. Open views
 * stay valid after the engine is closed, and native memory is freed when the last one closes.
 */
public final class RocksEngine implements Engine {
  private static final double BLOOM_BITS = 10;
  private static final long LOG_FILE_BYTES = 4 << 20;
  private static final int LOG_FILES = 2;

  /**
   * Each shard has its share of a cache's capacity. The default of 64 shards makes it too small.
   */
  private static final int CACHE_SHARD_BITS = 2;

  /** Sorts after all realistic keys. A larger key is included in the size once it is flushed. */
  private static final byte[] MAX_KEY = {-1, -1, -1, -1, -1, -1, -1, -1, -1};

  static {
    RocksDB.loadLibrary();
  }

  private final List<RocksObject> owned = new ArrayList<>();
  private final List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
  private final RocksSettings settings;
  private final DBOptions dbOptions;
  private final RocksDB db;
  private final List<ColumnFamilyHandle> families;
  private final int[] familyIds;
  private final WriteOptions writeOptions;
  private final CompactRangeOptions reclaimOptions;
  // Held during a manual compaction, which closing the engine cancels and waits for.
  private final ReentrantLock reclaiming = new ReentrantLock();
  private final Consumer<EngineException> onDamage;
  private final CompletableFuture<Void> freed = new CompletableFuture<>();
  private final AtomicBoolean hasSmallSteps = new AtomicBoolean();
  private int refCount = 1;
  private boolean closed;

  private RocksEngine(Path directory, RocksSettings settings, Consumer<EngineException> onDamage)
      throws RocksDBException {
    this.onDamage = onDamage;
    this.settings = settings;
    Cache cache = own(new LRUCache(settings.blockCacheBytes(), CACHE_SHARD_BITS));
    BlockBasedTableConfig blocks =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setCacheIndexAndFilterBlocks(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            // A large file's whole index would not stay in the cache, and each read would load it.
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setFilterPolicy(own(new BloomFilter(BLOOM_BITS)));
    ColumnFamilyOptions common =
        own(new ColumnFamilyOptions())
            .setTableFormatConfig(blocks)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setLevelCompactionDynamicLevelBytes(true);
    this.dbOptions =
        own(new DBOptions())
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setAtomicFlush(true)
            .setWriteBufferManager(
                own(new WriteBufferManager(settings.totalWriteBufferBytes(), cache)))
            .setMaxBackgroundJobs(settings.backgroundJobs())
            .setMaxOpenFiles(settings.maxOpenFiles())
            .setTableCacheNumshardbits(CACHE_SHARD_BITS)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setMaxLogFileSize(LOG_FILE_BYTES)
            .setKeepLogFileNum(LOG_FILES);
    for (Table table : Table.values()) {
      ColumnFamilyOptions options = own(new ColumnFamilyOptions(common));
      CompactionSizes.usual(settings, table).applyTo(options);
      descriptors.add(new ColumnFamilyDescriptor(familyName(table), options));
    }
    this.families = new ArrayList<>();
    this.db = RocksDB.open(dbOptions, directory.toString(), descriptors, families);
    this.familyIds = families.stream().mapToInt(ColumnFamilyHandle::getID).toArray();
    this.writeOptions = own(new WriteOptions().setDisableWAL(true));
    this.reclaimOptions =
        own(new CompactRangeOptions())
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(
                CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
  }

  /** Opens the engine in {@code directory}, creating it if necessary. */
  public static RocksEngine open(Path directory, RocksSettings settings) {
    return open(directory, settings, _ -> {});
  }

  /**
   * Opens the engine in {@code directory}, creating it if necessary.
   *
   * @param onDamage called when corruption is detected, on the detecting thread and before the
   *     exception is thrown
   */
  public static RocksEngine open(
      Path directory, RocksSettings settings, Consumer<EngineException> onDamage) {
    try {
      Files.createDirectories(directory);
      ManifestCheck.verifyCurrent(directory);
      return new RocksEngine(directory, settings, onDamage);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (RocksDBException e) {
      throw new EngineException("cannot open the store's data in " + directory, e);
    }
  }

  @Override
  public EngineView view() {
    retain();
    return new RocksView(this, db);
  }

  @Override
  public void write(WriteSet writes) {
    retain();
    try (WriteBatch batch = new WriteBatch(WriteBatchEncoder.of(writes, familyIds))) {
      db.write(writeOptions, batch);
    } catch (RocksDBException e) {
      throw failure("cannot write to the store's data", e);
    } finally {
      release();
    }
  }

  @Override
  public void flush() {
    retain();
    try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
      db.flush(options, families);
    } catch (RocksDBException e) {
      throw failure("cannot flush the store's data", e);
    } finally {
      release();
    }
  }

  @Override
  public void checkpoint(Path directory) {
    retain();
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      long sequence = db.getLatestSequenceNumber();
      flush();
      checkpoint.createCheckpoint(directory.toString());
      ManifestCheck.verifyCurrent(directory);
      verifyManifest(directory, sequence);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (RocksDBException e) {
      throw failure("cannot write a checkpoint to " + directory, e);
    } finally {
      release();
    }
  }

  /**
   * RocksDB copies its MANIFEST into a checkpoint unchecked. When it reads one, it can mistake
   * damage for a torn write, and open an older state.
   */
  private void verifyManifest(Path checkpoint, long sequence) throws RocksDBException {
    try (RocksDB copy =
        RocksDB.openReadOnly(dbOptions, checkpoint.toString(), descriptors, new ArrayList<>())) {
      if (copy.getLatestSequenceNumber() < sequence) {
        throw ManifestCheck.corruption("the MANIFEST file has lost its last records");
      }
    }
  }

  @Override
  public void reclaim() {
    for (Table table : Table.values()) {
      reclaim(table);
    }
  }

  @Override
  public void reclaim(Table table) {
    reclaiming.lock();
    try {
      flush();
      db.compactRange(family(table), null, null, reclaimOptions);
    } catch (RocksDBException e) {
      throw reclaimOptions.canceled()
          ? new StoreClosedException()
          : failure("cannot compact the store's data", e);
    } finally {
      reclaiming.unlock();
    }
  }

  @Override
  public void rewriteInSmallSteps(boolean isEnabled) {
    if (hasSmallSteps.getAndSet(isEnabled) == isEnabled) {
      return;
    }
    retain();
    try {
      for (Table table : Table.values()) {
        var options = MutableColumnFamilyOptions.builder();
        (isEnabled ? CompactionSizes.small(settings) : CompactionSizes.usual(settings, table))
            .applyTo(options);
        db.setOptions(family(table), options.build());
      }
    } catch (RocksDBException e) {
      throw failure("cannot change the size of RocksDB's compactions", e);
    } finally {
      release();
    }
  }

  @Override
  public TableStats stats(Table table) {
    retain();
    try {
      ColumnFamilyHandle family = family(table);
      long records = db.getLongProperty(family, "rocksdb.num-entries-active-mem-table");
      long deletions = db.getLongProperty(family, "rocksdb.num-deletes-active-mem-table");
      ColumnFamilyMetaData files = db.getColumnFamilyMetaData(family);
      for (LevelMetaData level : files.levels()) {
        for (SstFileMetaData file : level.files()) {
          records += file.numEntries();
          deletions += file.numDeletions();
        }
      }
      return new TableStats(records, deletions, files.size());
    } catch (RocksDBException e) {
      throw failure("cannot read the statistics of the store's data", e);
    } finally {
      release();
    }
  }

  @Override
  public long sizeBytes() {
    return property("rocksdb.live-sst-files-size") + unflushedBytes();
  }

  @Override
  public long sizeInUseBytes() {
    return property("rocksdb.estimate-live-data-size") + unflushedBytes();
  }

  /** Counts the data in the memtables, not their capacity: an empty one allocates a megabyte. */
  private long unflushedBytes() {
    retain();
    try (Slice first = new Slice(new byte[0]);
        Slice last = new Slice(MAX_KEY)) {
      Range everything = new Range(first, last);
      long sum = 0;
      for (ColumnFamilyHandle family : families) {
        sum += db.getApproximateMemTableStats(family, everything).size;
      }
      return sum;
    } finally {
      release();
    }
  }

  /** Flushes the engine. Resources are freed once all views are closed. */
  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    reclaimOptions.setCanceled(true);
    reclaiming.lock();
    try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
      db.flush(options, families);
    } catch (RocksDBException e) {
      throw failure("cannot flush the store's data", e);
    } finally {
      reclaiming.unlock();
      release();
    }
  }

  /** Completes when the engine and all its views are closed, so its files are no longer in use. */
  public CompletableFuture<Void> freed() {
    return freed;
  }

  EngineException failure(String message, RocksDBException cause) {
    EngineException failure = new EngineException(message, cause);
    if (failure.isDamage()) {
      onDamage.accept(failure);
    }
    return failure;
  }

  ColumnFamilyHandle family(Table table) {
    return families.get(table.ordinal());
  }

  /** Called by a view when it is closed. */
  void release() {
    synchronized (this) {
      refCount--;
      if (refCount > 0) {
        return;
      }
    }
    families.forEach(ColumnFamilyHandle::close);
    db.close();
    owned.reversed().forEach(RocksObject::close);
    freed.complete(null);
  }

  private synchronized void retain() {
    if (closed) {
      throw new StoreClosedException();
    }
    refCount++;
  }

  private <T extends RocksObject> T own(T object) {
    owned.add(object);
    return object;
  }

  private long property(String name) {
    retain();
    try {
      long sum = 0;
      for (ColumnFamilyHandle family : families) {
        sum += db.getLongProperty(family, name);
      }
      return sum;
    } catch (RocksDBException e) {
      throw failure("cannot read " + name, e);
    } finally {
      release();
    }
  }

  /** META is RocksDB's default column family, which always exists. */
  private static byte[] familyName(Table table) {
    return switch (table) {
      case META -> RocksDB.DEFAULT_COLUMN_FAMILY;
      case LATEST, HISTORY, SUPERSEDED ->
          table.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
    };
  }
}
