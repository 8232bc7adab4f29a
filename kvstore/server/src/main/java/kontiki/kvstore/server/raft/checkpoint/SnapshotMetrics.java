package kontiki.kvstore.server.raft.checkpoint;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricsWriter;

/** Times the Raft snapshots that this member takes and receives. Thread-safe. */
public final class SnapshotMetrics {
  private final Histogram flushes = Histogram.seconds(Histogram.exponentialBuckets(0.001, 14));
  private final Histogram downloads = Histogram.seconds(Histogram.exponentialBuckets(0.1, 10));
  private final Histogram downloadSyncs =
      Histogram.seconds(Histogram.exponentialBuckets(0.001, 14));
  private final AtomicInteger downloading = new AtomicInteger();

  /** Records a flush of the storage engine, which is how this member takes a snapshot. */
  public void recordFlush(long nanos) {
    flushes.record(nanos);
  }

  /** Runs and times the download of another member's snapshot. */
  public void download(CheckpointFetcher fetcher, Path directory)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    downloading.incrementAndGet();
    try {
      fetcher.fetchInto(directory);
      downloads.record(System.nanoTime() - startNanos);
      downloadSyncs.record(fetcher.syncNanos());
    } finally {
      downloading.decrementAndGet();
    }
  }

  public void write(MetricsWriter out) {
    String flushHelp = "Duration of flushing the storage engine for a Raft snapshot.";
    out.histogram("etcd_snap_fsync_duration_seconds", flushHelp, flushes);
    out.histogram("etcd_debugging_snap_save_total_duration_seconds", flushHelp, flushes);
    out.histogram(
        "etcd_snap_db_save_total_duration_seconds",
        "Duration of downloading the leader's snapshot.",
        downloads);
    out.histogram(
        "etcd_snap_db_fsync_duration_seconds",
        "Duration of syncing a downloaded snapshot to disk.",
        downloadSyncs);
    out.gauge(
        "etcd_server_snapshot_apply_in_progress_total",
        "Whether this member is receiving the leader's snapshot.",
        Math.min(1, downloading.get()));
  }
}
