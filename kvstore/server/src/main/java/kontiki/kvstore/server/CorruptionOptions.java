package kontiki.kvstore.server;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags for corruption checks and etcd's feature gates. */
final class CorruptionOptions {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionOptions.class);

  private static final String INITIAL_CORRUPT_CHECK = "InitialCorruptCheck";
  private static final String ALL_ALPHA = "AllAlpha";
  private static final String COMPACT_HASH_CHECK = "CompactHashCheck";

  /** Feature gates of etcd 3.6 and 3.7 that have no effect here, with the reason. */
  private static final TreeMap<String, String> IGNORED_GATES = new TreeMap<>();

  static {
    IGNORED_GATES.put("AllBeta", "none of the beta features has an effect");
    IGNORED_GATES.put("FastLeaseKeepAlive", "leases are renewed in the leader's memory");
    IGNORED_GATES.put("LeaseCheckpoint", "a new leader resets every lease to its full TTL");
    IGNORED_GATES.put("LeaseCheckpointPersist", "a new leader resets every lease to its full TTL");
    IGNORED_GATES.put(
        "SetMemberLocalAddr", "the OS chooses the source address of outgoing connections");
    IGNORED_GATES.put("PriorityRequest", "lease expiry has no queue of its own");
    IGNORED_GATES.put("StopGRPCServiceOnDefrag", "defragmentation does not block requests");
    IGNORED_GATES.put("TxnModeWriteWithSharedBuffer", "the storage engine is not bbolt");
  }

  @Option(
      names = "--corrupt-check-time",
      paramLabel = "DURATION",
      description =
          "How often the leader compares the data of all members, such as 4h. Default: 0s, never")
  String interval = "0s";

  @Option(
      names = "--compact-hash-check-time",
      paramLabel = "DURATION",
      description =
          "How often the leader checks for a new compaction to compare, with"
              + " --feature-gates=CompactHashCheck=true. Default: 1m")
  String compactionInterval = "1m";

  @Option(
      names = "--feature-gates",
      split = ",",
      paramLabel = "NAME=true",
      description =
          "InitialCorruptCheck: do not start if the data differs from other members'."
              + " CompactHashCheck: compare the data after a compaction. Default: neither")
  List<String> gates = List.of();

  /** Returns the settings; throws StartException for a feature gate that etcd does not have. */
  CorruptionCheck.Settings settings() {
    TreeMap<String, Boolean> set = new TreeMap<>();
    for (String gate : gates) {
      if (!gate.isBlank()) {
        applyGate(gate.strip(), set);
      }
    }
    // Both supported gates are alpha features.
    boolean allAlpha = set.getOrDefault(ALL_ALPHA, false);
    return new CorruptionCheck.Settings(
        set.getOrDefault(INITIAL_CORRUPT_CHECK, allAlpha),
        DurationFlags.parse("--corrupt-check-time", interval),
        set.getOrDefault(COMPACT_HASH_CHECK, allAlpha)
            ? DurationFlags.parse("--compact-hash-check-time", compactionInterval)
            : Duration.ZERO);
  }

  /** The last setting of a gate wins. */
  private static void applyGate(String gate, TreeMap<String, Boolean> set) {
    int equals = gate.indexOf('=');
    String name = equals < 0 ? gate : gate.substring(0, equals).strip();
    String value = GoFlagSyntax.booleanText(gate.substring(equals + 1).strip());
    boolean enable = value.equalsIgnoreCase("true");
    if (equals < 0 || !(enable || value.equalsIgnoreCase("false"))) {
      throw new EtcdMemberStartException(
          "--feature-gates: expected NAME=true or NAME=false, not " + gate);
    }
    if (List.of(INITIAL_CORRUPT_CHECK, COMPACT_HASH_CHECK, ALL_ALPHA).contains(name)) {
      set.put(name, enable);
    } else if (!IGNORED_GATES.containsKey(name)) {
      throw new EtcdMemberStartException(
          "--feature-gates: etcd has no feature "
              + name
              + "; supported: "
              + String.join(", ", List.of(COMPACT_HASH_CHECK, INITIAL_CORRUPT_CHECK))
              + "; accepted but ignored: "
              + String.join(", ", IGNORED_GATES.keySet()));
    } else {
      LOG.warn("--feature-gates: {} has no effect: {}", gate, IGNORED_GATES.get(name));
    }
  }
}
