package kontiki.kvstore.server;

import java.util.List;
import java.util.TreeMap;

/** Lists every etcd flag and how this server handles it. No flag is silently ignored. */
final class EtcdFlags {
  /** How a flag is handled. */
  enum Treatment {
    /** Implemented as an option of {@link EtcdCommand}. */
    SUPPORTED,
    /** Accepted only with values that match this server's fixed behavior. */
    FIXED,
    /** Ignored with a warning; the flag has no client-visible effect. */
    IGNORED
  }

  /**
   * An etcd flag.
   *
   * @param name including the dashes
   * @param isBoolean whether it takes a value only after {@code =} and means true without one
   * @param values the values that are accepted without an error or warning
   * @param reason why the flag is not supported, and what to use instead
   */
  record Flag(
      String name, boolean isBoolean, Treatment treatment, List<String> values, String reason) {}

  private static final TreeMap<String, Flag> FLAGS = new TreeMap<>();

  static {
    supported("--advertise-client-urls", false);
    supported("--auth-token", false);
    supported("--auth-token-ttl", false);
    supported("--auto-compaction-mode", false);
    supported("--auto-compaction-retention", false);
    supported("--auto-tls", true);
    ignored("--backend-batch-interval", false, "the storage engine is not bbolt");
    ignored("--backend-batch-limit", false, "the storage engine is not bbolt");
    ignored("--backend-bbolt-freelist-type", false, "the storage engine is not bbolt");
    supported("--bcrypt-cost", false);
    ignored("--bootstrap-defrag-threshold-megabytes", false, "the storage engine is not bbolt");
    supported("--cert-file", false);
    ignored(
        "--cipher-suites",
        false,
        "all supported suites have forward secrecy and authenticated encryption",
        "");
    supported("--client-cert-allowed-hostname", false);
    supported("--client-cert-auth", true);
    ignored(
        "--client-cert-file", false, "peer connections use the certificate in --peer-cert-file");
    supported("--client-crl-file", false);
    ignored("--client-key-file", false, "peer connections use the certificate in --peer-cert-file");
    supported("--compact-hash-check-time", false);
    supported("--compaction-batch-limit", false);
    supported("--compaction-sleep-interval", false);
    supported("--config-file", false);
    supported("--corrupt-check-time", false);
    fixed("--cors", false, "the JSON gateway rejects all requests from web pages", "*");
    supported("--data-dir", false);
    fixed("--discovery", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-cacert", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-cert", false, "members are listed in --initial-cluster", "");
    ignored("--discovery-dial-timeout", false, "members are listed in --initial-cluster");
    fixed("--discovery-endpoints", false, "members are listed in --initial-cluster", "");
    ignored("--discovery-fallback", false, "members are listed in --initial-cluster", "exit");
    ignored(
        "--discovery-insecure-skip-tls-verify", true, "members are listed in --initial-cluster");
    ignored("--discovery-insecure-transport", true, "members are listed in --initial-cluster");
    ignored("--discovery-keepalive-time", false, "members are listed in --initial-cluster");
    ignored("--discovery-keepalive-timeout", false, "members are listed in --initial-cluster");
    fixed("--discovery-key", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-password", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-proxy", false, "members are listed in --initial-cluster", "");
    ignored("--discovery-request-timeout", false, "members are listed in --initial-cluster");
    fixed("--discovery-srv", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-srv-name", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-token", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-user", false, "members are listed in --initial-cluster", "");
    ignored("--distributed-tracing-address", false, "requests are traced by their ID in the logs");
    ignored(
        "--distributed-tracing-instance-id", false, "requests are traced by their ID in the logs");
    ignored(
        "--distributed-tracing-sampling-rate",
        false,
        "requests are traced by their ID in the logs");
    ignored(
        "--distributed-tracing-service-name", false, "requests are traced by their ID in the logs");
    ignored("--downgrade-check-time", false, "cluster downgrades are not supported");
    supported("--election-timeout", false);
    fixed(
        "--enable-distributed-tracing",
        true,
        "requests are traced by their ID in the logs",
        "false");
    fixed("--enable-grpc-gateway", true, "the JSON gateway cannot be disabled", "true");
    fixed(
        "--enable-log-rotation",
        true,
        "logs go to standard error; rotate them in the service manager",
        "false");
    ignored("--enable-pprof", true, "use jcmd and Java Flight Recorder", "false");
    supported("--feature-gates", false);
    fixed("--force-new-cluster", true, "restore a snapshot: kontiki kv snapshot restore", "false");
    ignored("--grpc-keepalive-interval", false, "idle connections are pinged after 30 s");
    ignored("--grpc-keepalive-min-time", false, "idle connections are pinged after 30 s");
    ignored("--grpc-keepalive-timeout", false, "idle connections are pinged after 30 s");
    supported("--heartbeat-interval", false);
    fixed("--host-whitelist", false, "the JSON gateway rejects all requests from web pages", "*");
    supported("--initial-advertise-peer-urls", false);
    supported("--initial-cluster", false);
    supported("--initial-cluster-state", false);
    supported("--initial-cluster-token", false);
    ignored("--initial-election-tick-advance", true, "the first election is always early");
    supported("--key-file", false);
    supported("--listen-client-http-urls", false);
    supported("--listen-client-urls", false);
    supported("--listen-metrics-urls", false);
    supported("--listen-peer-urls", false);
    ignored("--log-format", false, "use KONTIKI_LOG_FORMAT=json");
    ignored("--log-level", false, "use KONTIKI_LOG=debug");
    ignored(
        "--log-outputs", false, "logs are structured lines on standard error", "default", "stderr");
    ignored(
        "--log-rotation-config-json",
        false,
        "logs go to standard error; rotate them in the service manager");
    ignored("--logger", false, "logs are structured lines on standard error", "zap");
    supported("--max-concurrent-streams", false);
    fixed("--max-learners", false, "only one learner is allowed at a time", "1");
    supported("--max-request-bytes", false);
    supported("--max-txn-ops", false);
    ignored(
        "--max-wals",
        false,
        "the log is truncated according to --snapshot-count and --snapshot-catchup-entries");
    ignored("--memory-mlock", true, "memory is not locked", "false");
    fixed("--metrics", false, "there is one set of metrics", "basic", "extensive");
    supported("--name", false);
    supported("--peer-auto-tls", true);
    supported("--peer-cert-allowed-cn", false);
    supported("--peer-cert-allowed-hostname", false);
    supported("--peer-cert-file", false);
    supported("--peer-client-cert-auth", true);
    ignored(
        "--peer-client-cert-file",
        false,
        "peer connections use the certificate in --peer-cert-file");
    ignored(
        "--peer-client-key-file",
        false,
        "peer connections use the certificate in --peer-cert-file");
    supported("--peer-crl-file", false);
    supported("--peer-key-file", false);
    fixed("--peer-skip-client-san-verification", true, "SANs are always verified", "false");
    supported("--peer-trusted-ca-file", false);
    ignored("--pre-vote", true, "elections are always preceded by a pre-vote", "true");
    supported("--quota-backend-bytes", false);
    ignored("--raft-read-timeout", false, "peer connections are monitored with heartbeats");
    ignored("--raft-write-timeout", false, "peer connections are monitored with heartbeats");
    ignored(
        "--self-signed-cert-validity",
        false,
        "an --auto-tls certificate is valid for a year and is regenerated at the next start",
        "1");
    supported("--snapshot-catchup-entries", false);
    supported("--snapshot-count", false);
    ignored("--socket-reuse-address", true, "ports are not shared between processes", "false");
    ignored("--socket-reuse-port", true, "ports are not shared between processes", "false");
    supported("--strict-reconfig-check", true);
    fixed("--tls-max-version", false, "TLS 1.2 and 1.3 are always enabled", "", "TLS1.3");
    fixed("--tls-min-version", false, "TLS 1.2 and 1.3 are always enabled", "", "TLS1.2");
    supported("--trusted-ca-file", false);
    ignored(
        "--unsafe-no-fsync",
        true,
        "writes are always synced to disk before they are acknowledged",
        "false");
    supported("--version", true);
    fixed("--wal-dir", false, "the log is stored in --data-dir", "");
    ignored(
        "--warning-apply-duration",
        false,
        "slow requests are logged end to end: use --warning-unary-request-duration");
    supported("--warning-unary-request-duration", false);
    supported("--watch-progress-notify-interval", false);
  }

  private EtcdFlags() {}

  /** Returns all flags by name. */
  static TreeMap<String, Flag> all() {
    return new TreeMap<>(FLAGS);
  }

  private static void supported(String name, boolean isBoolean) {
    add(new Flag(name, isBoolean, Treatment.SUPPORTED, List.of(), ""));
  }

  private static void fixed(String name, boolean isBoolean, String reason, String... values) {
    add(new Flag(name, isBoolean, Treatment.FIXED, List.of(values), reason));
  }

  /** {@code silentValues} match the actual behavior and cause no warning. */
  private static void ignored(
      String name, boolean isBoolean, String reason, String... silentValues) {
    add(new Flag(name, isBoolean, Treatment.IGNORED, List.of(silentValues), reason));
  }

  private static void add(Flag flag) {
    FLAGS.put(flag.name(), flag);
  }
}
