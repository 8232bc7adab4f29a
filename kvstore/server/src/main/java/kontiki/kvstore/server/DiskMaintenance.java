package kontiki.kvstore.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.server.front.SpaceQuota;
import kontiki.kvstore.server.raft.RaftNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic tasks that use the disk: truncating the raft log, recording its watermark, and
 * measuring disk usage. They have their own thread, so that a stalled disk blocks no other task.
 * Called by one thread.
 */
final class DiskMaintenance implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskMaintenance.class);

  private final RaftNode node;
  private final SpaceQuota quota;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("disk-maintenance").daemon().factory());
  private final SpaceCheckSchedule spaceChecks = new SpaceCheckSchedule();
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  DiskMaintenance(RaftNode node, SpaceQuota quota) {
    this.node = node;
    this.quota = quota;
  }

  boolean isSpaceLow() {
    return quota.isLow();
  }

  /** Starts the tasks, unless they are still running. */
  void tick(int ticks) {
    if (running.isDone()) {
      running = CompletableFuture.runAsync(() -> run(ticks), thread);
    }
  }

  /** Records the last log index. Waits briefly. */
  @Override
  public void close() {
    thread.execute(() -> {
      try {
        node.log().updateWatermark();
      } catch (IllegalStateException e) {
        LOG.info("raft is closed, not recording the last log index");
      }
    });
    thread.shutdown();
    try {
      var _ = thread.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(int ticks) {
    try {
      node.truncator().truncateIfDue();
      node.log().updateWatermark();
      long applied = node.store().state().appliedIndex();
      for (int tick = 0; tick < ticks; tick++) {
        spaceChecks.tick(applied, quota.isLow(), quota::measure);
      }
    } catch (StoreClosedException e) {
      LOG.info("skipping disk maintenance while a snapshot from another member is installed");
    } catch (RuntimeException e) {
      LOG.warn("disk maintenance failed, will retry", e);
    }
  }
}
