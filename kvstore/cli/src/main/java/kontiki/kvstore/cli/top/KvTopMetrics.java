package kontiki.kvstore.cli.top;

import java.util.TreeMap;

/**
 * The metrics of a member that {@code top} displays. A metric that the member does not export is 0
 * or has no buckets.
 *
 * @param requests KV requests since the member started
 * @param puts puts that the member has applied
 * @param requestBuckets cumulative KV request counts by latency bound, in seconds
 * @param fsyncBuckets cumulative WAL fsync counts by latency bound, in seconds
 */
record KvTopMetrics(
    double requests,
    double puts,
    long watchers,
    long slowWatchers,
    long pendingEvents,
    TreeMap<Double, Double> requestBuckets,
    TreeMap<Double, Double> fsyncBuckets) {
  private static final String KV = "grpc_service=\"etcdserverpb.KV\"";

  /** Parses the Prometheus text format, ignoring unknown metrics. */
  static KvTopMetrics parse(String page) {
    double requests = 0;
    double puts = 0;
    double watchers = 0;
    double slowWatchers = 0;
    double pendingEvents = 0;
    var requestBuckets = new TreeMap<Double, Double>();
    var fsyncBuckets = new TreeMap<Double, Double>();
    for (String line : page.split("\n", -1)) {
      int end = line.lastIndexOf(' ');
      if (end < 0 || line.startsWith("#")) {
        continue;
      }
      int labels = line.indexOf('{');
      switch (line.substring(0, labels < 0 ? end : labels)) {
        case "grpc_server_started_total" -> requests += line.contains(KV) ? value(line, end) : 0;
        case "etcd_mvcc_put_total" -> puts = value(line, end);
        case "etcd_debugging_mvcc_watcher_total" -> watchers = value(line, end);
        case "etcd_debugging_mvcc_slow_watcher_total" -> slowWatchers = value(line, end);
        case "etcd_debugging_mvcc_pending_events_total" -> pendingEvents = value(line, end);
        case "grpc_server_handling_seconds_bucket" -> {
          if (line.contains(KV)) {
            requestBuckets.merge(bound(line), value(line, end), Double::sum);
          }
        }
        case "etcd_disk_wal_fsync_duration_seconds_bucket" ->
            fsyncBuckets.put(bound(line), value(line, end));
        default -> {}
      }
    }
    return new KvTopMetrics(
        requests,
        puts,
        (long) watchers,
        (long) slowWatchers,
        (long) pendingEvents,
        requestBuckets,
        fsyncBuckets);
  }

  private static double value(String line, int from) {
    return number(line.substring(from + 1));
  }

  private static double bound(String line) {
    int from = line.indexOf("le=\"") + "le=\"".length();
    return number(line.substring(from, line.indexOf('"', from)));
  }

  private static double number(String text) {
    return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
  }

  /**
   * Returns the lowest bucket bound that covers the given fraction of the observations between two
   * polls, or NaN if there were none.
   */
  static double quantile(
      double fraction, TreeMap<Double, Double> before, TreeMap<Double, Double> after) {
    if (after.isEmpty()) {
      return Double.NaN;
    }
    double total = after.lastEntry().getValue() - before.getOrDefault(after.lastKey(), 0.0);
    for (var bucket : after.entrySet()) {
      double cumulative = bucket.getValue() - before.getOrDefault(bucket.getKey(), 0.0);
      if (total > 0 && cumulative >= fraction * total) {
        return bucket.getKey();
      }
    }
    return Double.NaN;
  }
}
