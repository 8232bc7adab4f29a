package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.front.HttpAccessPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Tests that flags and their values are parsed as in etcd. */
class FlagsTest {

  @TempDir Path directory;

  @Test
  void acceptsDeprecatedFlagNames() {

    assertThat(
            DeprecatedFlags.translate(
                Map.of(
                    "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s",
                    "ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK", "true",
                    "ETCD_FEATURE_GATES", "CompactHashCheck=true",
                    "ETCD_EXPERIMENTAL_NONSENSE", "1")))
        .isEqualTo(
            Map.of(
                "ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s",
                "ETCD_FEATURE_GATES", "InitialCorruptCheck=true,CompactHashCheck=true",
                "ETCD_EXPERIMENTAL_NONSENSE", "1"));
    assertThat(features("AllAlpha=1, CompactHashCheck=F,PriorityRequest=true,AllBeta=false"))
        .isEqualTo(new CorruptionCheck.Settings(true, Duration.ofHours(4), Duration.ZERO));
    assertThat(features("LeaseCheckpoint=true"))
        .as("the checks are on by default")
        .isEqualTo(new CorruptionCheck.Settings(true, Duration.ofHours(4), Duration.ofMinutes(1)));
    assertThat(features("InitialCorruptCheck=false").atStart()).isFalse();
    assertThatThrownBy(() -> features("Nonsense=true")).hasMessageContaining("no feature Nonsense");
    assertThatThrownBy(() -> features("CompactHashCheck"))
        .hasMessageContaining("expected NAME=true");
  }

  private static CorruptionCheck.Settings features(String gates) {
    EtcdCommand command = new EtcdCommand();
    new CommandLine(command).parseArgs("--feature-gates", gates);
    return command.corruption.settings(command.features.enabled());
  }

  @Test
  void acceptsGoFlagSyntaxAndZeroForDefaults() throws IOException {
    try (FlagCluster cluster = new FlagCluster(directory)) {
      EtcdConfig config =
          cluster.config(
              "-name m1 -auto-tls=1 --cert-file=x --cert-file= -v --quota-backend-bytes -1"
                  + " --snapshot-count=0 --compaction-batch-limit=0 --auth-token-ttl=0"
                  + " --bcrypt-cost=0 --watch-progress-notify-interval=0"
                  + " --max-request-bytes=8589934592 --enable-distributed-tracing"
                  + " --listen-peer-urls=http://127.0.0.1:1"
                  + " --initial-cluster=m1=http://etcd_1:2380");
      EtcdConfig defaults = cluster.config("--auto-tls");
      assertThat(config.name()).isEqualTo("m1");
      assertThat(config.clients().tls().isSelfSigned()).isTrue();
      assertThat(config.limits().quotaBytes()).isEqualTo(-1);
      assertThat(config.raft().flushEntries()).isEqualTo(defaults.raft().flushEntries());
      assertThat(config.services().auth()).isEqualTo(defaults.services().auth());
      assertThat(config.services().watch().progressInterval())
          .isEqualTo(defaults.services().watch().progressInterval());
      assertThat(config.cluster().initial().identity("m1").raftGroup().getFirst().address())
          .isEqualTo("etcd_1:2380");
    }
  }

  @Test
  void parsesLogFlags() {
    EtcdCommand command = new EtcdCommand();
    new CommandLine(command)
        .parseArgs(
            "--log-level=fatal",
            "--log-format=json",
            "--log-outputs=default,systemd/journal,etcd.log",
            "--enable-log-rotation",
            "--log-rotation-config-json={\"MaxSize\": 2, \"compress\": true}");
    assertThat(command.log.settings())
        .isEqualTo(
            new EtcdLogSettings(
                "error",
                "json",
                List.of("stderr", "etcd.log"),
                new EtcdLogSettings.Rotation(2 << 20, 0, 0, true)));
  }

  @Test
  void invalidLogFlagsFallBackToDefaults() throws IOException {
    try (FlagCluster cluster = new FlagCluster(directory)) {
      assertThat(parse(Map.of(), "--log-format=text", "--log-level=trace").log.settings())
          .isEqualTo(new EtcdLogSettings(null, null, List.of(), null));
      assertThat(cluster.warnings())
          .anyMatch(warning -> warning.startsWith("--log-format=text is ignored"))
          .anyMatch(warning -> warning.startsWith("--log-level=trace is ignored"));
    }
  }

  @Test
  void emptyValueKeepsItsMeaning() {
    EtcdConfig config =
        parse(
                Map.of(),
                "--data-dir=",
                "--initial-cluster-token",
                "",
                "--advertise-client-urls=",
                "--feature-gates=InitialCorruptCheck=true",
                "--feature-gates=")
            .config();
    assertThat(config.storage().dataDirectory()).isEqualTo(Path.of(""));
    assertThat(config.cluster().initial())
        .isEqualTo(InitialCluster.parse("default=http://localhost:2380", ""));
    assertThat(config.clients().advertise()).isEmpty();
    assertThat(config.corruption()).isEqualTo(features("InitialCorruptCheck=true"));
    Map<String, String> environment = Map.of("ETCD_DATA_DIR", "", "ETCD_INITIAL_CLUSTER_TOKEN", "");
    assertThat(GoFlagSyntax.normalize(environment)).isEqualTo(environment);
  }

  @Test
  void emptyFlagOverridesItsVariable() {
    Map<String, String> defaults =
        Map.of(
            "--name", "m1",
            "--data-dir", "other",
            "--auto-tls", "true",
            "--max-txn-ops", "5",
            "--listen-metrics-urls", "http://127.0.0.1:1");
    EtcdConfig config =
        parse(defaults, "--data-dir=", "--auto-tls=", "--max-txn-ops=", "--listen-metrics-urls=")
            .config();
    assertThat(config.name()).isEqualTo("m1");
    assertThat(config.storage().dataDirectory()).isEqualTo(Path.of(""));
    assertThat(config.clients().tls()).isNull();
    assertThat(config.limits().maxTxnOps()).isEqualTo(128);
    assertThat(config.clients().http().metricsUrls()).isEmpty();
  }

  @Test
  void corsWildcardAllowsNoOrigin() throws IOException {
    try (FlagCluster cluster = new FlagCluster(directory)) {
      assertThat(cluster.config("--cors=*").clients().http().access())
          .isEqualTo(HttpAccessPolicy.DEFAULT);
      assertThat(cluster.warnings()).singleElement().asString().contains("list the origins");
      assertThat(cluster.config("--cors=*,https://app.test").clients().http().access().origins())
          .containsExactly("https://app.test");
    }
  }

  /** Parses the arguments, with defaults by flag name in place of the environment. */
  private static EtcdCommand parse(Map<String, String> defaults, String... arguments) {
    EtcdCommand command = new EtcdCommand();
    new CommandLine(command)
        .setDefaultValueProvider(argument ->
            argument instanceof OptionSpec option ? defaults.get(option.longestName()) : null)
        .parseArgs(arguments);
    return command;
  }
}
