package kontiki.kvstore.server;

import kontiki.kvstore.server.EtcdConfig.Limits;

/** The default limits of a member, with one of them changed. */
final class TestLimits {
  private static final Limits DEFAULT = Limits.DEFAULT;

  private TestLimits() {}

  static Limits withRetention(CompactionRetention retention) {
    return of(DEFAULT.quotaBytes(), retention, DEFAULT.maxRangeBytes());
  }

  static Limits withMaxRange(long bytes) {
    return of(DEFAULT.quotaBytes(), DEFAULT.retention(), bytes);
  }

  static Limits withQuota(long bytes) {
    return of(bytes, DEFAULT.retention(), DEFAULT.maxRangeBytes());
  }

  private static Limits of(long quotaBytes, CompactionRetention retention, long maxRangeBytes) {
    return new Limits(
        DEFAULT.maxRequestBytes(),
        DEFAULT.maxTxnOps(),
        quotaBytes,
        DEFAULT.compactionRecords(),
        DEFAULT.compactionPause(),
        DEFAULT.slowRequest(),
        retention,
        maxRangeBytes,
        DEFAULT.maxStreams());
  }
}
