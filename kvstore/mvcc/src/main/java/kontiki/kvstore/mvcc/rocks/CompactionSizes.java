package kontiki.kvstore.mvcc.rocks;

import kontiki.kvstore.mvcc.Table;
import org.rocksdb.MutableColumnFamilyOptionsInterface;

/**
 * The sizes that decide how much RocksDB rewrites in one compaction. That much disk space must be
 * free, because it deletes the old files only when the new ones are complete.
 *
 * @param flushedFiles how many flushed files start a compaction, which rewrites all of them
 * @param baseLevelBytes the first level, all of which a flushed file can overlap
 */
record CompactionSizes(
    long writeBufferBytes, int flushedFiles, long baseLevelBytes, long fileBytes, int maxFiles) {
  private static final long MIB = 1 << 20;

  /** Returns sizes that fit in the space that a member reserves on its disk. */
  static CompactionSizes small(RocksSettings settings) {
    return new CompactionSizes(
        Math.min(2 * MIB, settings.writeBufferBytes()), 1, 2 * MIB, 2 * MIB, 3);
  }

  /**
   * The history's files must fit in the reserve too, because they remain when the disk fills up. A
   * flush adds little to the other tables, at scattered keys. If they had a large first level, each
   * few flushes would rewrite all of it.
   */
  static CompactionSizes usual(RocksSettings settings, Table table) {
    return table == Table.HISTORY
        ? new CompactionSizes(settings.writeBufferBytes(), 4, 256 * MIB, 8 * MIB, 25)
        : new CompactionSizes(settings.writeBufferBytes(), 4, 4 * MIB, 4 * MIB, 25);
  }

  void applyTo(MutableColumnFamilyOptionsInterface<?> options) {
    options.setWriteBufferSize(writeBufferBytes);
    options.setLevel0FileNumCompactionTrigger(flushedFiles);
    // Writes wait for compactions before many more files are flushed. These are RocksDB's ratios.
    options.setLevel0SlowdownWritesTrigger(5 * flushedFiles);
    options.setLevel0StopWritesTrigger(9 * flushedFiles);
    options.setMaxBytesForLevelBase(baseLevelBytes);
    options.setTargetFileSizeBase(fileBytes);
    options.setMaxCompactionBytes(maxFiles * fileBytes);
  }
}
