package kontiki.kvstore.server;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The flag for etcd's feature gates. */
final class FeatureGateOptions {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureGateOptions.class);

  static final String INITIAL_CORRUPT_CHECK = "InitialCorruptCheck";
  static final String COMPACT_HASH_CHECK = "CompactHashCheck";
  static final String LEASE_CHECKPOINT = "LeaseCheckpoint";
  private static final String ALL_ALPHA = "AllAlpha";

  /** All are alpha features. Lease checkpoints are always persisted, as in etcd 3.6 and later. */
  private static final List<String> SUPPORTED =
      List.of(
          COMPACT_HASH_CHECK, INITIAL_CORRUPT_CHECK, LEASE_CHECKPOINT, "LeaseCheckpointPersist");

  /** Unlike in etcd, these are on by default, so that a member with different data is noticed. */
  private static final Set<String> DEFAULTS = Set.of(COMPACT_HASH_CHECK, INITIAL_CORRUPT_CHECK);

  /** Feature gates of etcd 3.6 and 3.7 that have no effect here, with the reason. */
  private static final TreeMap<String, String> IGNORED_GATES = new TreeMap<>();

  static {
    IGNORED_GATES.put("AllBeta", "none of the beta features has an effect");
    IGNORED_GATES.put("FastLeaseKeepAlive", "leases are renewed in the leader's memory");
    IGNORED_GATES.put(
        "SetMemberLocalAddr", "the OS chooses the source address of outgoing connections");
    IGNORED_GATES.put("PriorityRequest", "lease expiry has no queue of its own");
    IGNORED_GATES.put("StopGRPCServiceOnDefrag", "defragmentation does not block requests");
    IGNORED_GATES.put("TxnModeWriteWithSharedBuffer", "the storage engine is not bbolt");
  }

  @Option(
      names = "--feature-gates",
      split = ",",
      paramLabel = "NAME=true",
      description =
          "InitialCorruptCheck: do not start if the data differs from other members'."
              + " CompactHashCheck: compare the data after a compaction. LeaseCheckpoint: leases"
              + " keep their remaining time across elections and restarts. Default:"
              + " InitialCorruptCheck and CompactHashCheck")
  List<String> gates = List.of();

  /** Returns the gates that are on; throws StartException for one that etcd does not have. */
  Set<String> enabled() {
    TreeMap<String, Boolean> set = new TreeMap<>();
    for (String gate : gates) {
      if (!gate.isBlank()) {
        applyGate(gate.strip(), set);
      }
    }
    return SUPPORTED.stream()
        .filter(
            gate -> set.getOrDefault(gate, set.getOrDefault(ALL_ALPHA, DEFAULTS.contains(gate))))
        .collect(Collectors.toSet());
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
    if (SUPPORTED.contains(name) || name.equals(ALL_ALPHA)) {
      set.put(name, enable);
    } else if (!IGNORED_GATES.containsKey(name)) {
      throw new EtcdMemberStartException(
          "--feature-gates: etcd has no feature %s; supported: %s; accepted but ignored: %s"
              .formatted(
                  name, String.join(", ", SUPPORTED), String.join(", ", IGNORED_GATES.keySet())));
    } else {
      LOG.warn("--feature-gates: {} has no effect: {}", gate, IGNORED_GATES.get(name));
    }
  }
}
