package kontiki.kvstore.server;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags for corruption checks and etcd's feature gates. */
final class CorruptionOptions {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionOptions.class);

  private static final String INITIAL_CORRUPT_CHECK = "InitialCorruptCheck";
  private static final String COMPACT_HASH_CHECK = "CompactHashCheck";

  /** Feature gates of etcd 3.6 and 3.7 that have no effect here, with the reason. */
  private static final TreeMap<String, String> IGNORED_GATES = new TreeMap<>();

  static {
    IGNORED_GATES.put("FastLeaseKeepAlive", "leases are renewed in the leader's memory");
    IGNORED_GATES.put("LeaseCheckpoint", "a new leader resets every lease to its full TTL");
    IGNORED_GATES.put("LeaseCheckpointPersist", "a new leader resets every lease to its full TTL");
    IGNORED_GATES.put(
        "SetMemberLocalAddr", "the OS chooses the source address of outgoing connections");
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
    TreeSet<String> enabled = new TreeSet<>();
    for (String gate : gates) {
      if (!gate.isBlank()) {
        applyGate(gate.strip(), enabled);
      }
    }
    return new CorruptionCheck.Settings(
        enabled.contains(INITIAL_CORRUPT_CHECK),
        DurationFlags.parse("--corrupt-check-time", interval),
        enabled.contains(COMPACT_HASH_CHECK)
            ? DurationFlags.parse("--compact-hash-check-time", compactionInterval)
            : Duration.ZERO);
  }

  /** The last setting of a gate wins. */
  private static void applyGate(String gate, TreeSet<String> enabled) {
    int equals = gate.indexOf('=');
    String name = equals < 0 ? gate : gate.substring(0, equals);
    String value = gate.substring(equals + 1);
    boolean enable = value.equalsIgnoreCase("true");
    if (equals < 0 || !(enable || value.equalsIgnoreCase("false"))) {
      throw new EtcdMemberStartException(
          "--feature-gates: expected NAME=true or NAME=false, not " + gate);
    }
    if (name.equals(INITIAL_CORRUPT_CHECK) || name.equals(COMPACT_HASH_CHECK)) {
      var _ = enable ? enabled.add(name) : enabled.remove(name);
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
