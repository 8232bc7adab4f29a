package kontiki.kvstore.mvcc.rocks;

/**
 * The resource limits of a RocksDB engine.
 *
 * @param blockCacheBytes the size of the block cache; write buffers are charged to it too
 * @param writeBufferBytes the write buffer size at which a table is flushed
 * @param totalWriteBufferBytes the limit for the write buffers of all tables together
 * @param backgroundJobs the number of flush and compaction threads
 * @param maxOpenFiles the maximum number of open SST files
 */
public record RocksSettings(
    long blockCacheBytes,
    long writeBufferBytes,
    long totalWriteBufferBytes,
    int backgroundJobs,
    int maxOpenFiles) {
  private static final long MIB = 1 << 20;

  public static final RocksSettings DEFAULT =
      new RocksSettings(32 * MIB, 8 * MIB, 16 * MIB, 2, 512);

  /** Small limits for tests, so that little data triggers flushes and compactions. */
  public static final RocksSettings TINY = new RocksSettings(MIB, 64 << 10, 256 << 10, 1, 64);
}
