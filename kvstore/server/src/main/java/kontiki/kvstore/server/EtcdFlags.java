package kontiki.kvstore.server;

import java.util.List;
import java.util.TreeMap;

/** Lists every etcd flag and how this server handles it. No flag is silently ignored. */
final class EtcdFlags {
  /** How a flag is handled. */
  enum Treatment {
    /** Implemented as an option of {@link EtcdCommand}. */
    HONOURED,
    /** Accepted only with values that match this server's fixed behavior. */
    FIXED,
    /** Ignored with a warning; the flag has no client-visible effect. */
    WARNED
  }

  /**
   * An etcd flag.
   *
   * @param name including the dashes
   * @param toggle whether it takes a value only after {@code =} and means true without one
   * @param values the values that are accepted without an error or warning
   * @param reason why the flag is not supported, and what to use instead
   */
  record Flag(
      String name, boolean toggle, Treatment treatment, List<String> values, String reason) {}

  private static final TreeMap<String, Flag> FLAGS = new TreeMap<>();

  static {
    honoured("--advertise-client-urls", false);
    honoured("--auth-token", false);
    honoured("--auth-token-ttl", false);
    honoured("--auto-compaction-mode", false);
    honoured("--auto-compaction-retention", false);
    honoured("--auto-tls", true);
    warned("--backend-batch-interval", false, "the storage engine is not bbolt");
    warned("--backend-batch-limit", false, "the storage engine is not bbolt");
    warned("--backend-bbolt-freelist-type", false, "the storage engine is not bbolt");
    honoured("--bcrypt-cost", false);
    warned("--bootstrap-defrag-threshold-megabytes", false, "the storage engine is not bbolt");
    honoured("--cert-file", false);
    warned(
        "--cipher-suites",
        false,
        "all supported suites have forward secrecy and authenticated encryption",
        "");
    honoured("--client-cert-allowed-hostname", false);
    honoured("--client-cert-auth", true);
    warned("--client-cert-file", false, "peer connections use the certificate in --peer-cert-file");
    honoured("--client-crl-file", false);
    warned("--client-key-file", false, "peer connections use the certificate in --peer-cert-file");
    honoured("--compact-hash-check-time", false);
    honoured("--compaction-batch-limit", false);
    honoured("--compaction-sleep-interval", false);
    honoured("--config-file", false);
    honoured("--corrupt-check-time", false);
    fixed("--cors", false, "the JSON gateway rejects all requests from web pages", "*");
    honoured("--data-dir", false);
    fixed("--discovery", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-cacert", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-cert", false, "members are listed in --initial-cluster", "");
    warned("--discovery-dial-timeout", false, "members are listed in --initial-cluster");
    fixed("--discovery-endpoints", false, "members are listed in --initial-cluster", "");
    warned("--discovery-fallback", false, "members are listed in --initial-cluster", "exit");
    warned("--discovery-insecure-skip-tls-verify", true, "members are listed in --initial-cluster");
    warned("--discovery-insecure-transport", true, "members are listed in --initial-cluster");
    warned("--discovery-keepalive-time", false, "members are listed in --initial-cluster");
    warned("--discovery-keepalive-timeout", false, "members are listed in --initial-cluster");
    fixed("--discovery-key", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-password", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-proxy", false, "members are listed in --initial-cluster", "");
    warned("--discovery-request-timeout", false, "members are listed in --initial-cluster");
    fixed("--discovery-srv", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-srv-name", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-token", false, "members are listed in --initial-cluster", "");
    fixed("--discovery-user", false, "members are listed in --initial-cluster", "");
    warned("--distributed-tracing-address", false, "requests are traced by their ID in the logs");
    warned(
        "--distributed-tracing-instance-id", false, "requests are traced by their ID in the logs");
    warned(
        "--distributed-tracing-sampling-rate",
        false,
        "requests are traced by their ID in the logs");
    warned(
        "--distributed-tracing-service-name", false, "requests are traced by their ID in the logs");
    warned("--downgrade-check-time", false, "cluster downgrades are not supported");
    honoured("--election-timeout", false);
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
    warned("--enable-pprof", true, "use jcmd and Java Flight Recorder", "false");
    honoured("--feature-gates", false);
    fixed("--force-new-cluster", true, "restore a snapshot: kontiki kv snapshot restore", "false");
    warned("--grpc-keepalive-interval", false, "idle connections are pinged after 30 s");
    warned("--grpc-keepalive-min-time", false, "idle connections are pinged after 30 s");
    warned("--grpc-keepalive-timeout", false, "idle connections are pinged after 30 s");
    honoured("--heartbeat-interval", false);
    fixed("--host-whitelist", false, "the JSON gateway rejects all requests from web pages", "*");
    honoured("--initial-advertise-peer-urls", false);
    honoured("--initial-cluster", false);
    honoured("--initial-cluster-state", false);
    honoured("--initial-cluster-token", false);
    warned("--initial-election-tick-advance", true, "the first election is always early");
    honoured("--key-file", false);
    honoured("--listen-client-http-urls", false);
    honoured("--listen-client-urls", false);
    honoured("--listen-metrics-urls", false);
    honoured("--listen-peer-urls", false);
    warned("--log-format", false, "use KONTIKI_LOG_FORMAT=json");
    warned("--log-level", false, "use KONTIKI_LOG=debug");
    warned(
        "--log-outputs", false, "logs are structured lines on standard error", "default", "stderr");
    warned(
        "--log-rotation-config-json",
        false,
        "logs go to standard error; rotate them in the service manager");
    warned("--logger", false, "logs are structured lines on standard error", "zap");
    honoured("--max-concurrent-streams", false);
    fixed("--max-learners", false, "only one learner is allowed at a time", "1");
    honoured("--max-request-bytes", false);
    honoured("--max-txn-ops", false);
    warned(
        "--max-wals",
        false,
        "the log is truncated according to --snapshot-count and --snapshot-catchup-entries");
    warned("--memory-mlock", true, "memory is not locked", "false");
    fixed("--metrics", false, "there is one set of metrics", "basic", "extensive");
    honoured("--name", false);
    honoured("--peer-auto-tls", true);
    honoured("--peer-cert-allowed-cn", false);
    honoured("--peer-cert-allowed-hostname", false);
    honoured("--peer-cert-file", false);
    honoured("--peer-client-cert-auth", true);
    warned(
        "--peer-client-cert-file",
        false,
        "peer connections use the certificate in --peer-cert-file");
    warned(
        "--peer-client-key-file",
        false,
        "peer connections use the certificate in --peer-cert-file");
    honoured("--peer-crl-file", false);
    honoured("--peer-key-file", false);
    fixed("--peer-skip-client-san-verification", true, "SANs are always verified", "false");
    honoured("--peer-trusted-ca-file", false);
    warned("--pre-vote", true, "elections are always preceded by a pre-vote", "true");
    honoured("--quota-backend-bytes", false);
    warned("--raft-read-timeout", false, "peer connections are monitored with heartbeats");
    warned("--raft-write-timeout", false, "peer connections are monitored with heartbeats");
    warned(
        "--self-signed-cert-validity",
        false,
        "an --auto-tls certificate is valid for a year and is regenerated at the next start",
        "1");
    honoured("--snapshot-catchup-entries", false);
    honoured("--snapshot-count", false);
    warned("--socket-reuse-address", true, "ports are not shared between processes", "false");
    warned("--socket-reuse-port", true, "ports are not shared between processes", "false");
    honoured("--strict-reconfig-check", true);
    fixed("--tls-max-version", false, "TLS 1.2 and 1.3 are always enabled", "", "TLS1.3");
    fixed("--tls-min-version", false, "TLS 1.2 and 1.3 are always enabled", "", "TLS1.2");
    honoured("--trusted-ca-file", false);
    warned(
        "--unsafe-no-fsync",
        true,
        "writes are always synced to disk before they are acknowledged",
        "false");
    honoured("--version", true);
    fixed("--wal-dir", false, "the log is stored in --data-dir", "");
    warned(
        "--warning-apply-duration",
        false,
        "slow requests are logged end to end: use --warning-unary-request-duration");
    honoured("--warning-unary-request-duration", false);
    honoured("--watch-progress-notify-interval", false);
  }

  private EtcdFlags() {}

  /** Returns all flags by name. */
  static TreeMap<String, Flag> all() {
    return new TreeMap<>(FLAGS);
  }

  private static void honoured(String name, boolean toggle) {
    add(new Flag(name, toggle, Treatment.HONOURED, List.of(), ""));
  }

  private static void fixed(String name, boolean toggle, String reason, String... values) {
    add(new Flag(name, toggle, Treatment.FIXED, List.of(values), reason));
  }

  /**
   * @param asItIs values that match the actual behavior and cause no warning
   */
  private static void warned(String name, boolean toggle, String reason, String... asItIs) {
    add(new Flag(name, toggle, Treatment.WARNED, List.of(asItIs), reason));
  }

  private static void add(Flag flag) {
    FLAGS.put(flag.name(), flag);
  }
}
