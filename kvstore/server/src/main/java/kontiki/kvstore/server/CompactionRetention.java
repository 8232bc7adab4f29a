package kontiki.kvstore.server;

import java.time.Duration;

/** How much history auto-compaction keeps. */
public sealed interface CompactionRetention {
  /** Auto-compaction is disabled. */
  record Everything() implements CompactionRetention {}

  /** Keeps every version that was current within the period, which must be positive. */
  record Period(Duration period) implements CompactionRetention {}

  /** Keeps this many revisions before the latest. The count must be positive. */
  record Revisions(long count) implements CompactionRetention {}

  /**
   * Parses the two flags as etcd does: a bare number means hours or revisions, and 0 keeps
   * everything.
   *
   * @throws EtcdMemberStartException if a value is invalid
   */
  static CompactionRetention parse(String mode, String retention) {
    String flag = "--auto-compaction-retention";
    boolean number = retention.matches("\\d{1,18}");
    long count = number ? Long.parseLong(retention) : -1;
    return switch (mode) {
      case "periodic" -> {
        Duration period =
            number
                ? Duration.ofHours(Math.min(count, 1_000_000))
                : DurationFlags.parse(flag, retention);
        yield period.isZero() ? new Everything() : new Period(period);
      }
      case "revision" -> {
        if (!number) {
          throw new EtcdMemberStartException(
              flag + ": \"" + retention + "\" is not a number of revisions such as 1000");
        }
        yield count == 0 ? new Everything() : new Revisions(count);
      }
      default ->
          throw new EtcdMemberStartException(
              "--auto-compaction-mode must be periodic or revision, not " + mode);
    };
  }
}
