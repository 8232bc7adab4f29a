package kontiki.kvstore.server.raft.storage;

import java.time.Duration;
import java.util.function.LongSupplier;
import kontiki.kvstore.mvcc.FormatMigration;
import kontiki.kvstore.mvcc.MvccStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Migrates one store from format 6 in steps, if its disk has the space. Not thread-safe. */
final class FormatMigrationTask {
  private static final Logger LOG = LoggerFactory.getLogger(FormatMigrationTask.class);
  private static final long PROGRESS_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  enum Status {
    RUNNING,
    NO_SPACE,
    FINISHED
  }

  private final MvccStore store;
  private final FormatMigration migration;
  private final LongSupplier freeBytes;
  private long requiredBytes = -1;
  private Status status = Status.RUNNING;
  private boolean started;
  private long loggedNanos;

  FormatMigrationTask(MvccStore store, LongSupplier freeBytes) {
    this.store = store;
    this.migration = new FormatMigration(store);
    this.freeBytes = freeBytes;
  }

  boolean isFor(MvccStore other) {
    return store == other;
  }

  Status step() {
    if (status == Status.FINISHED || !migration.isPending()) {
      status = Status.FINISHED;
    } else if (started || hasSpace()) {
      status = convert();
    } else {
      status = Status.NO_SPACE;
    }
    return status;
  }

  private boolean hasSpace() {
    if (requiredBytes < 0) {
      requiredBytes = migration.requiredBytes();
    }
    long free = freeBytes.getAsLong();
    started = free >= requiredBytes;
    if (started) {
      loggedNanos = System.nanoTime();
      LOG.info("migrating the data to format 7 keys={}", store.state().keys());
    } else if (status != Status.NO_SPACE) {
      LOG.warn(
          "the migration to format 7 waits for disk space, and values stay stored twice until then;"
              + " free some space required_bytes={} disk_free_bytes={}",
          requiredBytes,
          free);
    }
    return started;
  }

  private Status convert() {
    boolean converted = migration.step();
    if (converted) {
      migration.finish();
      LOG.info("migrated the data to format 7 size_bytes={}", store.engine().sizeBytes());
      return Status.FINISHED;
    }
    if (System.nanoTime() - loggedNanos > PROGRESS_INTERVAL_NANOS) {
      loggedNanos = System.nanoTime();
      LOG.info("still migrating the data to format 7 keys_done={}", migration.keysDone());
    }
    return Status.RUNNING;
  }
}
