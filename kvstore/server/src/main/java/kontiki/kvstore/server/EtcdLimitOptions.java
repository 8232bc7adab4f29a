package kontiki.kvstore.server;

import java.time.Duration;
import kontiki.kvstore.server.front.SpaceQuota;
import kontiki.kvstore.server.watch.WatchLimits;
import picocli.CommandLine.Option;

/** Flags for request limits, the storage quota and compaction. */
final class EtcdLimitOptions {
  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      description = "Maximum operations in a transaction. Default: 128")
  long maxTxnOps = EtcdConfig.Limits.DEFAULT.maxTxnOps();

  /** A peer frame holds four requests, and its size is an int. */
  private static final int MAX_REQUEST_BYTES = Integer.MAX_VALUE / 4;

  @Option(
      names = "--max-request-bytes",
      paramLabel = "BYTES",
      description =
          "Maximum request size, capped at 512 MiB and a quarter of the heap. Default: 1572864")
  long maxRequestBytes = EtcdConfig.Limits.DEFAULT.maxRequestBytes();

  @Option(
      names = "--quota-backend-bytes",
      paramLabel = "BYTES",
      description =
          "Reject writes when the data on disk exceeds this. Default: 0, which is 2 GiB; negative:"
              + " no quota.")
  long quotaBytes;

  @Option(
      names = "--auto-compaction-mode",
      paramLabel = "MODE",
      description = "periodic or revision. Default: periodic")
  String compactionMode = "periodic";

  @Option(
      names = "--auto-compaction-retention",
      paramLabel = "N",
      description = "History to keep: 10m, hours, or revisions. Default: 0, all of it")
  String retention = "0";

  @Option(
      names = "--compaction-batch-limit",
      paramLabel = "N",
      description = "History records to process per compaction step. Default: 1000")
  int compactionRecords = EtcdConfig.Limits.DEFAULT.compactionRecords();

  @Option(
      names = "--compaction-sleep-interval",
      paramLabel = "DURATION",
      description = "Pause between compaction steps. Default: 10ms")
  String compactionPause = "10ms";

  @Option(
      names = "--watch-progress-notify-interval",
      paramLabel = "DURATION",
      description = "Such as 10m, 30s, 500ms. Default: 10m")
  String progressInterval = "10m";

  @Option(
      names = "--warning-unary-request-duration",
      paramLabel = "DURATION",
      description = "Log a warning for requests that take longer. Default: 300ms")
  String slowRequest = "300ms";

  @Option(
      names = "--max-range-bytes",
      paramLabel = "BYTES",
      description =
          "Memory limit for one Range response; use RangeStream or pagination for more. Default: 0,"
              + " a quarter of the heap, at most 2 GiB. Not an etcd flag.")
  long maxRangeBytes;

  @Option(
      names = "--max-concurrent-streams",
      paramLabel = "N",
      description = "Maximum streams per connection; further ones wait. Default: 0, no limit")
  long maxStreams;

  /** Returns --max-request-bytes, capped at the size this member can handle. */
  int maxRequestBytes() {
    long cap = Math.min(MAX_REQUEST_BYTES, Runtime.getRuntime().maxMemory() / 4);
    return (int) Math.min(requirePositive("--max-request-bytes", maxRequestBytes), cap);
  }

  EtcdConfig.Limits limits() {
    return new EtcdConfig.Limits(
        maxRequestBytes(),
        (int) Math.min(Integer.MAX_VALUE, requirePositive("--max-txn-ops", maxTxnOps)),
        quotaBytes == 0 ? SpaceQuota.DEFAULT_BYTES : quotaBytes,
        compactionRecords == 0
            ? EtcdConfig.Limits.DEFAULT.compactionRecords()
            : (int) requirePositive("--compaction-batch-limit", compactionRecords),
        DurationFlags.parse("--compaction-sleep-interval", compactionPause),
        durationOrDefault(
            "--warning-unary-request-duration",
            slowRequest,
            EtcdConfig.Limits.DEFAULT.slowRequest()),
        CompactionRetention.parse(compactionMode, retention),
        maxRangeBytes <= 0 ? EtcdConfig.Limits.defaultRangeBytes() : maxRangeBytes,
        maxStreams <= 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, maxStreams));
  }

  WatchLimits watch() {
    WatchLimits defaults = WatchLimits.DEFAULT;
    return new WatchLimits(
        defaults.queuedChanges(),
        defaults.streamBufferBytes(),
        defaults.totalBufferBytes(),
        defaults.catchUpBytes(),
        limits().messageBytes(),
        durationOrDefault(
            "--watch-progress-notify-interval", progressInterval, defaults.progressInterval()));
  }

  /** As in etcd, zero selects the default. */
  private static Duration durationOrDefault(String flag, String text, Duration defaultValue) {
    Duration duration = DurationFlags.parse(flag, text);
    return duration.isZero() ? defaultValue : duration;
  }

  private static long requirePositive(String flag, long value) {
    if (value <= 0) {
      throw new EtcdMemberStartException(flag + " must be positive, not " + value);
    }
    return value;
  }
}
