package kontiki.kvstore.server.front;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.server.raft.storage.DiskSpace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defragments RocksDB when the quota or the disk runs low. It does so at most once for each
 * compaction of the history, which is what leaves garbage. Thread-safe.
 */
public final class GarbageReclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(GarbageReclaimer.class);

  private final Supplier<MvccStore> store;
  private final CompactionWorker compaction;
  private volatile Usage usage = new Usage(0, 0, new DiskSpace(0, 0));
  private volatile long sizeAfterLastRun;
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
  private long reclaimedRevision;

  /**
   * @param sizeBytes the size of RocksDB
   * @param inUseBytes an estimate of that size without garbage, which is often too high
   * @param disk the disk that holds RocksDB
   */
  record Usage(long sizeBytes, long inUseBytes, DiskSpace disk) {
    /**
     * @param quotaBytes negative for no quota
     * @param sizeAfterLastRun keeps data that simply is large from being rewritten over and over
     */
    boolean isDue(long quotaBytes, long sizeAfterLastRun) {
      boolean isNearQuota = quotaBytes >= 0 && sizeBytes > quotaBytes - quotaBytes / 8;
      boolean isNearDiskLimit = disk.availableBytes() < 2 * sizeBytes + disk.reservedBytes();
      boolean hasGarbage = sizeBytes - inUseBytes > sizeBytes / 8;
      boolean hasGrown = sizeBytes - sizeAfterLastRun > sizeBytes / 16;
      return disk.isLow() || (hasGrown && (isNearQuota || (isNearDiskLimit && hasGarbage)));
    }

    /**
     * On a nearly full disk, RocksDB rewrites its files in steps that fit in half of the reserve.
     */
    boolean hasSpaceToRewrite() {
      return disk.freeBytes() > disk.reservedBytes() / 2;
    }
  }

  public GarbageReclaimer(Supplier<MvccStore> store, CompactionWorker compaction) {
    this.store = store;
    this.compaction = compaction;
  }

  /** Records a measurement, and returns whether it calls for a run. */
  boolean isDue(Usage measured, long quotaBytes) {
    usage = measured;
    return measured.isDue(quotaBytes, sizeAfterLastRun);
  }

  synchronized boolean isRunning() {
    return !running.isDone();
  }

  /**
   * Starts a run if that can help, and returns whether one is in progress. Does not block.
   *
   * @param onFinished called at the end of a run that this call has started
   */
  synchronized boolean start(Runnable onFinished) {
    long revision = store.get().state().compactRevision();
    if (running.isDone() && revision > reclaimedRevision && usage.hasSpaceToRewrite()) {
      reclaimedRevision = revision;
      running =
          CompletableFuture.runAsync(
              () -> run(revision, onFinished), Thread.ofPlatform().name("reclaim").daemon()::start);
      return true;
    }
    return isRunning();
  }

  private void run(long revision, Runnable onFinished) {
    try {
      long before = usage.sizeBytes;
      compaction.whenFinished(revision).join();
      store.get().reclaim();
      sizeAfterLastRun = store.get().engine().sizeBytes();
      LOG.info(
          "defragmented because space is low before_bytes={} after_bytes={}",
          before,
          sizeAfterLastRun);
      onFinished.run();
    } catch (StoreClosedException e) {
      LOG.info("stopped defragmenting, because the store was closed or replaced");
    } catch (RuntimeException e) {
      LOG.warn("failed to defragment", e);
    }
  }
}
