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

  private static final String AT_START = "InitialCorruptCheck";
  private static final String COMPACTIONS = "CompactHashCheck";

  /** Feature gates of etcd 3.6 and 3.7 that have no effect here, with the reason. */
  private static final TreeMap<String, String> OTHERS = new TreeMap<>();

  static {
    OTHERS.put("FastLeaseKeepAlive", "leases are renewed in the leader's memory");
    OTHERS.put("LeaseCheckpoint", "a new leader resets every lease to its full TTL");
    OTHERS.put("LeaseCheckpointPersist", "a new leader resets every lease to its full TTL");
    OTHERS.put("SetMemberLocalAddr", "the OS chooses the source address of outgoing connections");
    OTHERS.put("StopGRPCServiceOnDefrag", "defragmentation does not block requests");
    OTHERS.put("TxnModeWriteWithSharedBuffer", "the storage engine is not bbolt");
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
    TreeSet<String> on = new TreeSet<>();
    for (String gate : gates) {
      if (!gate.isBlank()) {
        switchGate(gate.strip(), on);
      }
    }
    return new CorruptionCheck.Settings(
        on.contains(AT_START),
        GoDuration.parse("--corrupt-check-time", interval),
        on.contains(COMPACTIONS)
            ? GoDuration.parse("--compact-hash-check-time", compactionInterval)
            : Duration.ZERO);
  }

  /** The last setting of a gate wins. */
  private static void switchGate(String gate, TreeSet<String> on) {
    int equals = gate.indexOf('=');
    String name = equals < 0 ? gate : gate.substring(0, equals);
    String value = gate.substring(equals + 1);
    boolean wanted = value.equalsIgnoreCase("true");
    if (equals < 0 || !(wanted || value.equalsIgnoreCase("false"))) {
      throw new StartException("--feature-gates: expected NAME=true or NAME=false, not " + gate);
    }
    if (name.equals(AT_START) || name.equals(COMPACTIONS)) {
      boolean unused = wanted ? on.add(name) : on.remove(name);
    } else if (!OTHERS.containsKey(name)) {
      throw new StartException(
          "--feature-gates: etcd has no feature "
              + name
              + "; supported: "
              + String.join(", ", List.of(COMPACTIONS, AT_START))
              + "; accepted but ignored: "
              + String.join(", ", OTHERS.keySet()));
    } else {
      LOG.warn("--feature-gates: {} has no effect: {}", gate, OTHERS.get(name));
    }
  }
}
