package kontiki.kvstore.server;

import java.time.Duration;
import org.slf4j.LoggerFactory;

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
        if (!number && !DurationFlags.parse(flag, retention).isZero()) {
          // etcd takes the nanoseconds for a number of revisions, which is never reached.
          LoggerFactory.getLogger(CompactionRetention.class)
              .warn(
                  "{}={} is not a number of revisions, so all history is kept: use"
                      + " --auto-compaction-mode=periodic",
                  flag,
                  retention);
        }
        yield count <= 0 ? new Everything() : new Revisions(count);
      }
      default ->
          throw new EtcdMemberStartException(
              "--auto-compaction-mode must be periodic or revision, not " + mode);
    };
  }
}
