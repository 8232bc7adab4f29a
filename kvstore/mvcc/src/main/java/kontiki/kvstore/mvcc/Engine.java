package kontiki.kvstore.mvcc;

import java.nio.file.Path;

/**
 * A storage engine: ordered tables with atomic writes and snapshots. The raft log serves as the
 * write-ahead log, so an engine may lose writes in a crash, but only the most recent ones and only
 * whole {@link WriteSet}s.
 */
public interface Engine extends AutoCloseable {
  /** Returns a snapshot that is unaffected by later writes. The caller must close it. */
  EngineView view();

  /** Applies the writes atomically. Views opened after this returns include them. */
  void write(WriteSet writes);

  /** Makes all earlier writes durable. */
  void flush();

  /** Writes a copy of the whole state into {@code directory}, which must not exist yet. */
  void checkpoint(Path directory);

  /**
   * Reclaims the disk space of overwritten and deleted data that no open view needs. Runs
   * concurrently with reads and writes, and may take a long time.
   */
  void reclaim();

  /**
   * Makes the engine rewrite its files in small steps, each of which needs little free space, or
   * returns to the usual steps, which write less in total.
   */
  default void rewriteInSmallSteps(boolean isEnabled) {}

  /** Reclaims the disk space of at least one table. */
  default void reclaim(Table table) {
    reclaim();
  }

  /**
   * Returns how many records a scan of the table must step over or return.
   *
   * @return {@link TableStats#NONE} if old records do not slow down scans in this engine
   */
  default TableStats stats(Table table) {
    return TableStats.NONE;
  }

  /** Returns the size on disk, without replaced files that remain only until a read finishes. */
  long sizeBytes();

  /** Returns the estimated size of the live data on disk. */
  long sizeInUseBytes();

  @Override
  void close();
}
