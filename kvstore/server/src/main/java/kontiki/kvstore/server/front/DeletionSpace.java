package kontiki.kvstore.server.front;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.DeletionSize;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.raft.storage.DiskSpace;

/**
 * Refuses a deletion whose records would not fit on the disk. A committed entry must be applied, so
 * the member would otherwise exit, and exit again each time that it replays the entry. Thread-safe.
 */
public final class DeletionSpace {
  private final Supplier<MvccStore> store;
  private final Executor scans;
  private final AtomicLong remaining = new AtomicLong(Long.MAX_VALUE);
  private volatile long allKeysBytes;

  /**
   * @param scans runs the scans of the keys, which are needed only if space is short
   */
  public DeletionSpace(Supplier<MvccStore> store, Executor scans) {
    this.store = store;
    this.scans = scans;
  }

  /**
   * Records a measurement. A quarter of the reserve stays free for the log. Deletions get half of
   * the rest, because RocksDB needs the other half to merge their records.
   */
  void measured(DiskSpace disk, long storeBytes, long keys) {
    remaining.set((disk.freeBytes() - disk.reservedBytes() / 4) / 2);
    allKeysBytes = DeletionSize.ofAllKeys(storeBytes, keys);
  }

  /** Admits all deletions until the next measurement. */
  void admitAll() {
    remaining.set(Long.MAX_VALUE);
  }

  /** Runs {@code propose} if the command deletes nothing, or if its deletions fit. */
  CompletableFuture<Outcome> admit(Command command, Supplier<CompletableFuture<Outcome>> propose) {
    DeletionSize size = new DeletionSize(command);
    if (!size.needsScan() || remaining.get() > allKeysBytes) {
      return admit(size.singleKeyBytes(), propose);
    }
    return CompletableFuture.supplyAsync(() -> scan(size), scans)
        .thenCompose(bytes -> admit(bytes, propose));
  }

  private CompletableFuture<Outcome> admit(
      long bytes, Supplier<CompletableFuture<Outcome>> propose) {
    boolean fits =
        bytes == 0 || remaining.getAndUpdate(left -> left >= bytes ? left - bytes : left) >= bytes;
    return fits
        ? propose.get()
        : CompletableFuture.completedFuture(new Outcome.Refused(EtcdError.NO_SPACE_TO_DELETE));
  }

  private long scan(DeletionSize size) {
    try (StoreView view = store.get().view()) {
      return size.scan(view, Math.max(0, remaining.get()));
    }
  }
}
