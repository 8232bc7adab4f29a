package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.kvstore.server.EtcdFlags.Treatment;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Tests that every etcd flag, variable and configuration key is supported or named in a warning or
 * error.
 */
class FlagsTest {
  private static final List<String> NON_ETCD_FLAGS =
      List.of(
          "--auto-promote-learners",
          "--failpoints",
          "--failpoints-file",
          "--help",
          "--max-range-bytes");

  private static final Path ROOT = Path.of(System.getProperty("kontiki.root", "../.."));

  @TempDir Path directory;

  @Test
  void flagListMatchesEtcd() throws IOException {
    Path facts = ROOT.resolve("../shared/reference/etcd/flags.txt");
    Assumptions.assumeTrue(
        Files.exists(facts), "../shared is absent: etcd's list of flags is not in " + facts);
    TreeSet<String> etcd =
        Files.readAllLines(facts).stream()
            .map(line -> line.replaceFirst(" .*", ""))
            .collect(Collectors.toCollection(TreeSet::new));
    etcd.addAll(List.of("--config-file", "--version"));
    assertThat(EtcdFlags.all().keySet()).containsExactlyElementsOf(etcd);
  }

  @Test
  void supportedFlagsMatchCommandOptions() {
    TreeSet<String> options =
        new CommandLine(new EtcdCommand())
            .getCommandSpec().options().stream()
                .map(OptionSpec::longestName)
                .filter(name -> !NON_ETCD_FLAGS.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    assertThat(
            EtcdFlags.all().values().stream()
                .filter(flag -> flag.treatment() == Treatment.SUPPORTED)
                .map(EtcdFlags.Flag::name))
        .containsExactlyElementsOf(options);
  }

  @Test
  void documentedFlagTableIsUpToDate() throws IOException {
    Path document = ROOT.resolve("docs/etcd/flags.md");
    String intro = Files.readString(document).replaceFirst("(?s)\\| Flag.*", "");
    String table =
        EtcdFlags.all().values().stream()
            .map(FlagsTest::row)
            .collect(
                Collectors.joining("\n", "| Flag | Support | Reason |\n|---|---|---|\n", "\n"));
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(document, intro + table);
    }
    assertThat(Files.readString(document)).isEqualTo(intro + table);
  }

  private static String row(EtcdFlags.Flag flag) {
    String what =
        switch (flag.treatment()) {
          case SUPPORTED -> "supported";
          case FIXED ->
              "only "
                  + flag.values().stream()
                      .map(value -> value.isEmpty() ? "empty" : "`" + value + "`")
                      .collect(Collectors.joining(", "));
          case IGNORED -> "ignored";
        };
    return "| `" + flag.name() + "` | " + what + " | " + flag.reason() + " |";
  }

  @Test
  void parsesUnsupportedFlagsLikeGo() {
    assertThat(
            warnings(
                "--pre-vote", "--logger", "zap", "--discovery=", "--grpc-keepalive-timeout=1s"))
        .containsExactly(
            "--grpc-keepalive-timeout has no effect: idle connections are pinged" + " after 30 s");
    assertThat(warnings("--pre-vote=false", "--unsafe-no-fsync")).hasSize(2);
    assertRejected("etcd's flag --discovery is not supported with \"x\"", "--discovery=x");
    assertRejected("etcd's flag --wal-dir is not supported with \"/x\"", "--wal-dir", "/x");
    assertRejected("unknown flag --nonsense", "--logger", "zap", "--nonsense", "1");
    assertRejected("flag --logger needs a value", "--logger");
  }

  @Test
  void treatsEnvironmentVariablesLikeFlags() {
    assertThat(
            UnsupportedEtcdFlagChecker.check(
                List.of(), Map.of("ETCD_MAX_WALS", "5", "ETCD_NO_SUCH", "1")))
        .hasSize(2)
        .anyMatch(warning -> warning.startsWith("ETCD_MAX_WALS has no effect"))
        .anyMatch(
            warning -> warning.startsWith("ETCD_NO_SUCH in the environment is not an etcd flag"));
    assertThatThrownBy(
            () -> UnsupportedEtcdFlagChecker.check(List.of(), Map.of("ETCD_WAL_DIR", "/x")))
        .isInstanceOf(EtcdMemberStartException.class)
        .hasMessageContaining("ETCD_WAL_DIR is not supported with \"/x\"");
  }

  @Test
  void acceptsDeprecatedFlagNames() throws IOException {
    EtcdConfig config =
        config(
            """
            name: m1
            experimental-initial-corrupt-check: true
            experimental-corrupt-check-time: 4h
            experimental-max-learners: 1
            feature-gates: CompactHashCheck=true,LeaseCheckpoint=true
            client-transport-security: {cert-file: c, key-file: k, trusted-ca-file: ca}
            peer-transport-security: {cert-file: c, key-file: k, trusted-ca-file: ca}
            """);
    assertThat(config.corruption())
        .isEqualTo(new CorruptionCheck.Settings(true, Duration.ofHours(4), Duration.ofMinutes(1)));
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
    assertThatThrownBy(() -> config("experimental-nonsense: 1\n"))
        .hasMessageContaining("unknown key experimental-nonsense");
    assertThatThrownBy(() -> features("Nonsense=true")).hasMessageContaining("no feature Nonsense");
    assertThatThrownBy(() -> features("CompactHashCheck"))
        .hasMessageContaining("expected NAME=true");
  }

  private static CorruptionCheck.Settings features(String gates) {
    EtcdCommand command = new EtcdCommand();
    new CommandLine(command).parseArgs("--feature-gates", gates);
    return command.corruption.settings();
  }

  @Test
  void configFileMatchesFlagsAndOverridesEverything() throws IOException {
    EtcdConfig config =
        config(
            """
            name: m7
            data-dir: /var/lib/m7
            listen-client-urls: https://127.0.0.1:1,https://127.0.0.1:2
            listen-peer-urls: https://127.0.0.1:3
            initial-cluster: m7=https://127.0.0.1:3,m8=https://127.0.0.1:4
            election-timeout: 2000
            quota-backend-bytes: 123
            experimental-watch-progress-notify-interval: 5000000000
            experimental-corrupt-check-time: 240m
            auto-compaction-mode: revision
            auto-compaction-retention: "1000"
            log-outputs: [stderr]
            client-transport-security:
              cert-file: c.crt
              key-file: c.key
              trusted-ca-file: ca.crt
              client-cert-auth: true
            peer-transport-security:
              cert-file: p.crt
              key-file: p.key
              trusted-ca-file: pca.crt
              client-cert-auth: true
              auto-tls: false
            """,
            "--name",
            "ignored",
            "--max-txn-ops=5");
    assertThat(config.name()).isEqualTo("m7");
    assertThat(config.dataDirectory()).isEqualTo(Path.of("/var/lib/m7"));
    assertThat(config.listenClient()).hasSize(2);
    assertThat(config.cluster().members()).containsOnlyKeys("m7", "m8");
    assertThat(config.raft().election()).isEqualTo(Duration.ofSeconds(2));
    assertThat(config.limits().quotaBytes()).isEqualTo(123);
    assertThat(config.limits().maxTxnOps()).isEqualTo(128);
    assertThat(config.watch().progressInterval()).isEqualTo(Duration.ofSeconds(5));
    assertThat(config.corruption().interval()).isEqualTo(Duration.ofHours(4));
    assertThat(config.limits().retention()).isEqualTo(new CompactionRetention.Revisions(1000));
    assertThat(config.peer().chain()).isEqualTo(Path.of("p.crt"));
    assertThat(Objects.requireNonNull(config.client()).trust()).isEqualTo(Path.of("ca.crt"));
  }

  @Test
  void rejectsInvalidConfigFileByKey() {
    assertThatThrownBy(() -> config("nam: m1\n")).hasMessageContaining("unknown key nam;");
    assertThatThrownBy(() -> config("client-transport-security: {nonsense: 1}\n"))
        .hasMessageContaining("unknown key client-transport-security.nonsense");
    assertThatThrownBy(() -> config("a: [\n")).hasMessageContaining("is not valid YAML");
    assertThatThrownBy(() -> config("max-txn-ops: many\n")).hasMessageContaining("'many'");
    assertThatThrownBy(() -> config("client-transport-security: {cert-file: c}\n"))
        .hasMessageContaining("missing --key-file");
    EtcdCommand command = new EtcdCommand();
    new CommandLine(command).parseArgs("--config-file", "/no/such/file");
    assertThatThrownBy(command::config).hasMessageContaining("/no/such/file cannot be read");
  }

  @Test
  void acceptsEtcdConfigFileVariants() throws IOException {
    String yaml =
        """
        name: m7
        max-snapshots: 5
        proxy: 'off'
        proxy-failure-wait: 5000
        discovery-fallback: proxy
        force-new-cluster: no
        strict-reconfig-check: Off
        ---
        """;
    Path file =
        Files.writeString(
            directory.resolve("saved.yaml"), yaml.replace("\n", "\r\n"), StandardCharsets.UTF_16);
    assertThat(EtcdConfigFile.arguments(file))
        .containsExactly(
            "--name=m7",
            "--discovery-fallback=proxy",
            "--force-new-cluster=false",
            "--strict-reconfig-check=false");
    assertThat(config(yaml).name()).isEqualTo("m7");
  }

  private EtcdConfig config(String yaml, String... arguments) throws IOException {
    Path file = Files.writeString(directory.resolve("etcd.yaml"), yaml);
    EtcdCommand command = new EtcdCommand();
    List<String> all = new ArrayList<>(Arrays.asList(arguments));
    all.add("--config-file=" + file);
    new CommandLine(command).parseArgs(all.toArray(String[]::new));
    return command.config();
  }

  private static List<String> warnings(String... arguments) {
    return UnsupportedEtcdFlagChecker.check(List.of(arguments), Map.of());
  }

  private static void assertRejected(String text, String... arguments) {
    assertThatThrownBy(() -> warnings(arguments))
        .isInstanceOf(EtcdMemberStartException.class)
        .hasMessageContaining(text);
  }
}
