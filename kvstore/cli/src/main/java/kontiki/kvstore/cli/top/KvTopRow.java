package kontiki.kvstore.cli.top;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of {@code top}. A value is NaN if it is unavailable: in an idle interval, on the first
 * poll, or if the member does not export the metric.
 *
 * @param name the member's name in the cluster, or its address
 * @param status null if the member is unreachable
 * @param alarms the member's alarms or errors
 */
record KvTopRow(String name, @Nullable MemberStats status, List<String> alarms) {
  /** A member's state, and its activity since the previous poll. */
  record MemberStats(
      String id,
      String role,
      RaftPosition raft,
      long size,
      long sizeInUse,
      Activity activity,
      Watches watches) {
    /**
     * How far the member is in the log.
     *
     * @param lag entries committed by any member that this member has not applied
     */
    record RaftPosition(long term, long index, long lag) {}

    /**
     * Rates and latencies since the previous poll.
     *
     * @param requests KV requests per second
     * @param puts puts per second, including those proposed by other members
     * @param p99 the 99th percentile of KV request latency, in seconds
     * @param syncP99 the 99th percentile of WAL fsync latency, in seconds
     */
    record Activity(double requests, double puts, double p99, double syncP99) {}

    /** The watchers, and the events that wait for them. */
    record Watches(long watchers, long slowWatchers, long pendingEvents) {}
  }

  private static final double QUANTILE = 0.99;

  /**
   * @param previous the previous sample, or null on the first poll
   * @param committed the highest commit index of any member
   */
  static KvTopRow of(
      String name,
      @Nullable KvTopMemberSample previous,
      KvTopMemberSample current,
      long committed) {
    var status = current.status();
    var scrape = current.metrics();
    long id = status.getHeader().getMemberId();
    String role =
        status.getLeader() == id ? "leader" : status.getIsLearner() ? "learner" : "follower";
    var old = previous == null ? scrape : previous.metrics();
    double seconds = previous == null ? Double.NaN : (current.nanos() - previous.nanos()) / 1e9;
    var stats =
        new MemberStats(
            Long.toHexString(id),
            role,
            new MemberStats.RaftPosition(
                status.getRaftTerm(),
                status.getRaftIndex(),
                Math.max(0, committed - status.getRaftAppliedIndex())),
            status.getDbSize(),
            status.getDbSizeInUse(),
            new MemberStats.Activity(
                (scrape.requests() - old.requests()) / seconds,
                (scrape.puts() - old.puts()) / seconds,
                KvTopMetrics.quantile(QUANTILE, old.requestBuckets(), scrape.requestBuckets()),
                KvTopMetrics.quantile(QUANTILE, old.fsyncBuckets(), scrape.fsyncBuckets())),
            new MemberStats.Watches(
                scrape.watchers(), scrape.slowWatchers(), scrape.pendingEvents()));
    return new KvTopRow(name, stats, List.copyOf(status.getErrorsList()));
  }
}
