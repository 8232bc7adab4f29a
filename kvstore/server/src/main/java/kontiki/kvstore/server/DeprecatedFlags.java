package kontiki.kvstore.server;

import java.util.Map;
import java.util.TreeMap;

/**
 * Translates the etcd 3.5 flag names that 3.6 still accepts: {@code --experimental-NAME} becomes
 * {@code --NAME}, or an entry of {@code --feature-gates}.
 */
final class DeprecatedFlags {
  private static final String PREFIX = "--experimental-";

  /** Feature gates by the deprecated flag that they replace. */
  private static final Map<String, String> GATES =
      new TreeMap<>(
          Map.of(
              "--experimental-compact-hash-check-enabled", "CompactHashCheck",
              "--experimental-enable-lease-checkpoint", "LeaseCheckpoint",
              "--experimental-enable-lease-checkpoint-persist", "LeaseCheckpointPersist",
              "--experimental-initial-corrupt-check", "InitialCorruptCheck",
              "--experimental-set-member-localaddr", "SetMemberLocalAddr",
              "--experimental-stop-grpc-service-on-defrag", "StopGRPCServiceOnDefrag",
              "--experimental-txn-mode-write-with-shared-buffer", "TxnModeWriteWithSharedBuffer"));

  private DeprecatedFlags() {}

  /** Returns the argument with its current flag name; unchanged if the name is not deprecated. */
  static String translate(String argument) {
    int equals = argument.indexOf('=');
    String name = equals < 0 ? argument : argument.substring(0, equals);
    String value = equals < 0 ? "" : argument.substring(equals);
    String gate = GATES.get(name);
    if (gate != null) {
      return "--feature-gates=" + gate + (value.isEmpty() ? "=true" : value);
    }
    String currentName = "--" + name.substring(Math.min(name.length(), PREFIX.length()));
    return name.startsWith(PREFIX) && EtcdFlags.all().containsKey(currentName)
        ? currentName + value
        : argument;
  }

  /** Translates deprecated {@code ETCD_*} variables. The current name wins if both are set. */
  static Map<String, String> translate(Map<String, String> environment) {
    TreeMap<String, String> all = new TreeMap<>(environment);
    EtcdFlags.all()
        .keySet()
        .forEach(flag -> {
          String deprecatedValue =
              all.remove(
                  UnsupportedEtcdFlagChecker.environmentVariable(PREFIX + flag.substring(2)));
          if (deprecatedValue != null) {
            all.putIfAbsent(UnsupportedEtcdFlagChecker.environmentVariable(flag), deprecatedValue);
          }
        });
    GATES.forEach((flag, gate) -> {
      String deprecatedValue = all.remove(UnsupportedEtcdFlagChecker.environmentVariable(flag));
      if (deprecatedValue != null) {
        all.merge("ETCD_FEATURE_GATES", gate + "=" + deprecatedValue, (a, b) -> b + "," + a);
      }
    });
    return all;
  }
}
