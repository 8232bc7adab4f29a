package kontiki.kvstore.server;

import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists every etcd flag and how this server handles it. No flag is silently ignored. */
final class EtcdFlags {
  /** How a flag is handled. */
  enum Treatment {
    /** Implemented as an option of {@link EtcdCommand}. */
    SUPPORTED,
    /** Ignored with a warning; the flag has no client-visible effect. */
    IGNORED
  }

  /**
   * An etcd flag.
   *
   * @param name including the dashes
   * @param isBoolean whether it takes a value only after {@code =} and means true without one
   * @param values the values that are accepted without a warning
   * @param reason why the flag is not supported, and what to use instead
   */
  record Flag(
      String name, boolean isBoolean, Treatment treatment, List<String> values, String reason) {}

  private static final Pattern RESTRICTION =
      Pattern.compile("(?i)cert|-ca-|-crl|tls|cipher|auth|bcrypt|whitelist|grpc-gateway");

  private static final TreeMap<String, Flag> FLAGS = new TreeMap<>();

  /** Flags of etcd 0.x and of Go's tests, which etcd still accepts. */
  static final List<String> OBSOLETE =
      Stream.of(
              "cluster-active-size",
              "cluster-remove-delay",
              "cluster-sync-interval",
              "config",
              "force",
              "max-result-buffer",
              "max-retry-attempts",
              "peer-election-timeout",
              "peer-heartbeat-interval",
              "retry-interval",
              "snapshot",
              "test.coverprofile",
              "test.outputdir",
              "v",
              "vv")
          .map(name -> "--" + name)
          .toList();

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
    supported("--cipher-suites", false);
    supported("--client-cert-allowed-hostname", false);
    supported("--client-cert-auth", true);
    ignored("--client-cert-file", false, "the JSON gateway opens no connection to the member");
    supported("--client-crl-file", false);
    ignored("--client-key-file", false, "the JSON gateway opens no connection to the member");
    supported("--compact-hash-check-time", false);
    supported("--compaction-batch-limit", false);
    supported("--compaction-sleep-interval", false);
    supported("--config-file", false);
    supported("--corrupt-check-time", false);
    supported("--cors", false);
    supported("--data-dir", false);
    add(
        new Flag(
            "--discovery",
            false,
            Treatment.SUPPORTED,
            List.of(),
            "only for a member that already has data"));
    supported("--discovery-cacert", false);
    supported("--discovery-cert", false);
    ignored("--discovery-dial-timeout", false, "use --discovery-request-timeout");
    supported("--discovery-endpoints", false);
    ignored("--discovery-fallback", false, "there is no v2 discovery or proxy", "exit");
    supported("--discovery-insecure-skip-tls-verify", true);
    supported("--discovery-insecure-transport", true);
    ignored("--discovery-keepalive-time", false, "use --discovery-request-timeout");
    ignored("--discovery-keepalive-timeout", false, "use --discovery-request-timeout");
    supported("--discovery-key", false);
    supported("--discovery-password", false);
    ignored("--discovery-proxy", false, "there is no v2 discovery or proxy");
    supported("--discovery-request-timeout", false);
    supported("--discovery-srv", false);
    supported("--discovery-srv-name", false);
    supported("--discovery-token", false);
    supported("--discovery-user", false);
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
    ignored(
        "--enable-distributed-tracing",
        true,
        "requests are traced by their ID in the logs",
        "false");
    supported("--enable-grpc-gateway", true);
    supported("--enable-log-rotation", true);
    ignored("--enable-pprof", true, "use jcmd and Java Flight Recorder", "false");
    supported("--feature-gates", false);
    supported("--force-new-cluster", true);
    ignored("--grpc-keepalive-interval", false, "idle connections are pinged after 30 s");
    ignored("--grpc-keepalive-min-time", false, "idle connections are pinged after 30 s");
    ignored("--grpc-keepalive-timeout", false, "idle connections are pinged after 30 s");
    supported("--heartbeat-interval", false);
    supported("--host-whitelist", false);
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
    supported("--log-format", false);
    supported("--log-level", false);
    supported("--log-outputs", false);
    supported("--log-rotation-config-json", false);
    ignored("--logger", false, "use --log-format", "zap");
    supported("--max-concurrent-streams", false);
    supported("--max-learners", false);
    supported("--max-request-bytes", false);
    ignored("--max-snapshots", false, "Raft snapshots are not separate files");
    supported("--max-txn-ops", false);
    ignored(
        "--max-wals",
        false,
        "the log is truncated according to --snapshot-count and --snapshot-catchup-entries");
    ignored("--memory-mlock", true, "memory is not locked", "false");
    ignored("--metrics", false, "all metrics are always exported", "basic", "extensive");
    supported("--name", false);
    supported("--peer-auto-tls", true);
    supported("--peer-cert-allowed-cn", false);
    supported("--peer-cert-allowed-hostname", false);
    supported("--peer-cert-file", false);
    supported("--peer-client-cert-auth", true);
    supported("--peer-client-cert-file", false);
    supported("--peer-client-key-file", false);
    supported("--peer-crl-file", false);
    supported("--peer-key-file", false);
    supported("--peer-skip-client-san-verification", true);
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
    supported("--tls-max-version", false);
    supported("--tls-min-version", false);
    supported("--trusted-ca-file", false);
    ignored(
        "--unsafe-no-fsync",
        true,
        "writes are always synced to disk before they are acknowledged",
        "false");
    ignored("--v2-deprecation", false, "there is no v2 store");
    supported("--version", true);
    supported("--wal-dir", false);
    ignored(
        "--warning-apply-duration",
        false,
        "slow requests are logged end to end: use --warning-unary-request-duration");
    supported("--warning-unary-request-duration", false);
    supported("--watch-progress-notify-interval", false);
    OBSOLETE.forEach(name -> ignored(name, true, "etcd ignores it too"));
  }

  private EtcdFlags() {}

  /** Returns whether the name of a flag or variable is about TLS, authentication or HTTP access. */
  static boolean mayRestrictAccess(String name) {
    return RESTRICTION.matcher(name.replace('_', '-')).find();
  }

  /** Returns all flags by name. */
  static TreeMap<String, Flag> all() {
    return new TreeMap<>(FLAGS);
  }

  private static void supported(String name, boolean isBoolean) {
    add(new Flag(name, isBoolean, Treatment.SUPPORTED, List.of(), ""));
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
