package kontiki.kvstore.server.raft.storage;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.server.scheduling.PollDriver;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites the store's data in the background, without changing what clients read. It migrates data
 * of an earlier format, and drops old records once they dominate a table. Thread-safe.
 */
public final class StorageRewriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StorageRewriter.class);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Lets the apply thread have the store between two steps of the migration. */
  private static final long STEP_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** A long read can keep old records alive. Rewrites then take at most a fifth of the time. */
  private static final int PAUSE_PER_REWRITE = 4;

  private final Supplier<MvccStore> store;
  private final LongSupplier freeBytes;
  private final TaskScheduler scheduler;
  private final PollDriver driver;
  private final AtomicBoolean changed = new AtomicBoolean(true);
  // Confined to the driver.
  private @Nullable FormatMigrationTask migration;
  private long dueNanos;

  public StorageRewriter(
      Supplier<MvccStore> store, LongSupplier freeBytes, TaskScheduler scheduler) {
    this.store = store;
    this.freeBytes = freeBytes;
    this.scheduler = scheduler;
    this.dueNanos = scheduler.nanoTime();
    this.driver = scheduler.newDriver("storage-rewriter", this::poll);
  }

  public void start() {
    driver.start();
  }

  /** Called after the store was written to or replaced. Does not block. */
  public void changed() {
    if (!changed.get() && !changed.getAndSet(true)) {
      driver.wake();
    }
  }

  @Override
  public void close() {
    changed.set(false);
    driver.stop();
  }

  private long poll() {
    long startNanos = scheduler.nanoTime();
    if (dueNanos - startNanos > 0) {
      return dueNanos - startNanos;
    }
    if (!changed.getAndSet(false)) {
      return PollDriver.UNTIL_WOKEN;
    }
    long pause = CHECK_NANOS;
    try {
      pause = rewrite(store.get(), startNanos);
    } catch (StoreClosedException e) {
      LOG.debug("a snapshot replaced the store, or the member is stopping");
    } catch (RuntimeException e) {
      LOG.warn("cannot rewrite the store's data, will retry after the next write", e);
    }
    dueNanos = scheduler.nanoTime() + pause;
    return pause;
  }

  /** Returns the pause until the next call. */
  private long rewrite(MvccStore current, long startNanos) {
    if (migration == null || !migration.isFor(current)) {
      migration = new FormatMigrationTask(current, freeBytes);
    }
    FormatMigrationTask.Status status = migration.step();
    if (status != FormatMigrationTask.Status.FINISHED) {
      changed.set(true);
      return status == FormatMigrationTask.Status.RUNNING ? STEP_PAUSE_NANOS : CHECK_NANOS;
    }
    current.reclaimWastefulTables(freeBytes.getAsLong());
    return Math.max(CHECK_NANOS, PAUSE_PER_REWRITE * (scheduler.nanoTime() - startNanos));
  }
}
