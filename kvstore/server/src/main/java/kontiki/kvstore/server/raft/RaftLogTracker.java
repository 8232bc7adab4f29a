package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import kontiki.base.metrics.Histogram;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.server.raft.health.LatencyTracker;
import kontiki.kvstore.server.raft.storage.LogBytesCounter;
import kontiki.kvstore.server.raft.storage.LogWatermark;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Reports the extent and the metrics of the local Raft log, and keeps its watermark. Thread-safe.
 */
public final class RaftLogTracker {
  private final Supplier<RaftServer.Division> division;
  private final Supplier<StoreState> state;
  private final String member;
  private final LogWatermark watermark;
  private final long watermarkAtStart;
  private final LogBytesCounter written;

  /**
   * @param member the member's Ratis name, including the group
   */
  RaftLogTracker(
      Path watermarkFile,
      String member,
      Supplier<RaftServer.Division> division,
      Supplier<StoreState> state,
      LogBytesCounter written)
      throws IOException {
    this.written = written;
    this.member = member;
    this.division = division;
    this.state = state;
    this.watermarkAtStart = LogWatermark.read(watermarkFile);
    this.watermark = LogWatermark.open(watermarkFile);
  }

  /** Returns the index of the first entry still in the log. */
  public long firstIndex() {
    return log().getStartIndex();
  }

  /**
   * Returns the position of the last entry, committed or not, in the log or in the snapshot that
   * replaced it. Positions compare by term, then by index.
   */
  public TermIndex lastEntry() {
    StoreState now = state.get();
    TermIndex applied = TermIndex.valueOf(now.appliedTerm(), now.appliedIndex());
    TermIndex logged = log().getLastEntryTermIndex();
    return logged == null || logged.compareTo(applied) < 0 ? applied : logged;
  }

  /**
   * Records how much of the committed log is on the local disk, so that lost entries can be
   * detected later. Called periodically by one thread.
   */
  public void updateWatermark() {
    RaftLog log = log();
    try {
      watermark.advance(Math.min(log.getFlushIndex(), log.getLastCommittedIndex()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the raft log watermark", e);
    }
  }

  /**
   * Returns whether this member has applied everything that was committed when it last ran. Until
   * then its view of the cluster may be stale. Without a quorum it never recovers.
   */
  public boolean hasRecovered() {
    return division.get().getInfo().getLastAppliedIndex() >= watermarkAtStart;
  }

  /** Returns how many entries were committed since this member last stopped, or 0 if it is new. */
  public long committedSinceStop() {
    return watermarkAtStart == LogWatermark.NONE
        ? 0
        : log().getLastCommittedIndex() - watermarkAtStart;
  }

  /** Returns the bytes written to the log since the member started. */
  public long writtenBytes() {
    return written.bytes();
  }

  /** Returns the latency histogram of log syncs. */
  public Histogram syncs() {
    return RatisMeters.logSyncs(member);
  }

  /** Returns the latency histogram of writes to the log's buffer. */
  public Histogram writes() {
    return RatisMeters.logWrites(member);
  }

  LatencyTracker latency() {
    return RatisMeters.logLatency(member);
  }

  void close() throws IOException {
    watermark.close();
  }

  private RaftLog log() {
    return division.get().getRaftLog();
  }
}
