package kontiki.kvstore.server;

import java.time.Duration;
import java.util.Set;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import picocli.CommandLine.Option;

/** Flags for corruption checks and etcd's feature gates. */
final class CorruptionOptions {
  @Option(
      names = "--corrupt-check-time",
      paramLabel = "DURATION",
      description =
          "How often the leader compares the data of all members, or 0s for never. Default: 4h")
  String interval = "4h";

  @Option(
      names = "--compact-hash-check-time",
      paramLabel = "DURATION",
      description =
          "How often the leader checks for a new compaction to compare, unless"
              + " --feature-gates=CompactHashCheck=false is set. Default: 1m")
  String compactionInterval = "1m";

  /**
   * @param gates the feature gates that are on
   */
  CorruptionCheck.Settings settings(Set<String> gates) {
    return new CorruptionCheck.Settings(
        gates.contains(FeatureGateOptions.INITIAL_CORRUPT_CHECK),
        DurationFlags.parse("--corrupt-check-time", interval),
        gates.contains(FeatureGateOptions.COMPACT_HASH_CHECK)
            ? DurationFlags.parse("--compact-hash-check-time", compactionInterval)
            : Duration.ZERO);
  }
}
