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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.kvstore.server.EtcdFlags.Treatment;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.front.HttpAccessPolicy;
import kontiki.kvstore.server.membership.MembershipSettings;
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
          "--skip-setting",
          "--auto-promote-learners",
          "--client-cert-allowed-cn",
          "--failpoints",
          "--failpoints-file",
          "--help",
          "--max-range-bytes");

  private static final Path ROOT = Path.of(System.getProperty("kontiki.root", "../.."));

  @TempDir Path directory;

  @Test
  void flagListMatchesEtcd() throws IOException {
    Path facts =
        ROOT.resolve(
            System.getenv()
                .getOrDefault("UPSTREAM_ETCD_FLAGS", "../shared/reference/etcd/flags.txt"));
    Assumptions.assumeTrue(
        Files.exists(facts),
        "etcd's list of flags is missing: set UPSTREAM_ETCD_FLAGS to a file with the output of"
            + " `etcd --help | grep -oP '^  \\K--\\S+'` from etcd 3.7");
    TreeSet<String> etcd =
        Files.readAllLines(facts).stream()
            .map(line -> line.replaceFirst(" .*", ""))
            .collect(Collectors.toCollection(TreeSet::new));
    etcd.addAll(List.of("--config-file", "--max-snapshots", "--v2-deprecation", "--version"));
    etcd.addAll(EtcdFlags.OBSOLETE);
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
    Path document = ROOT.resolve("docs/reference/etcd-flags.md");
    String intro = Files.readString(document).replaceFirst("(?s)\\| Flag.*", "");
    String table =
        EtcdFlags.all().values().stream()
            .filter(flag -> !EtcdFlags.OBSOLETE.contains(flag.name()))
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
    assertThat(warnings("--max-wals", "7", "--max-snapshots=5", "--v2-deprecation=gone", "--vv"))
        .hasSize(4);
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
    assertThat(
            GoFlagSyntax.normalize(
                Map.of("ETCD_CERT_FILE", "", "ETCD_AUTO_TLS", "1", "ETCD_NAME", "1")))
        .isEqualTo(Map.of("ETCD_AUTO_TLS", "true", "ETCD_NAME", "1"));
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
    assertThat(config.services().leaseCheckpoints()).isTrue();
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
  void configFileSetsMembershipOptions() throws IOException {
    assertThat(config("force-new-cluster: true\nmax-learners: 3\n").cluster().membership())
        .isEqualTo(new MembershipSettings(3, false, true, Duration.ofSeconds(5), true));
    assertThatThrownBy(() -> config("max-learners: -1\n"))
        .hasMessage("--max-learners must not be negative");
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
    assertThat(config.storage().dataDirectory()).isEqualTo(Path.of("/var/lib/m7"));
    assertThat(config.clients().listen()).hasSize(2);
    assertThat(config.cluster().initial().members()).containsOnlyKeys("m7", "m8");
    assertThat(config.raft().election()).isEqualTo(Duration.ofSeconds(2));
    assertThat(config.limits().quotaBytes()).isEqualTo(123);
    assertThat(config.limits().maxTxnOps()).isEqualTo(128);
    assertThat(config.services().watch().progressInterval()).isEqualTo(Duration.ofSeconds(5));
    assertThat(config.corruption().interval()).isEqualTo(Duration.ofHours(4));
    assertThat(config.limits().retention()).isEqualTo(new CompactionRetention.Revisions(1000));
    assertThat(config.peers().tls().chain()).isEqualTo(Path.of("p.crt"));
    assertThat(Objects.requireNonNull(config.clients().tls()).trust()).isEqualTo(Path.of("ca.crt"));
  }

  @Test
  void rejectsInvalidConfigFileByKey() throws IOException {

    assertThatThrownBy(() -> config("client-transport-security: {nonsense: 1}\n"))
        .hasMessageContaining("--skip-setting=client-transport-security.nonsense");
    String typo = "enable-grpc-gatway: false\nname: m7\n";
    assertThatThrownBy(() -> config(typo))
        .hasMessageContaining("enable-grpc-gatway cannot be enforced");
    assertThat(config(typo, "--skip-setting=enable-grpc-gatway").name()).isEqualTo("m7");
    assertThat(config(typo + "skip-setting: [enable-grpc-gatway]").name()).isEqualTo("m7");
    assertThatThrownBy(() -> config("a: [\n")).hasMessageContaining("is not valid YAML");
    assertThatThrownBy(() -> config("max-txn-ops: many\n")).hasMessageContaining("'many'");
    assertThatThrownBy(() -> config("client-transport-security: {cert-file: c}\n"))
        .hasMessageContaining("missing --key-file");
    EtcdCommand command = new EtcdCommand();
    new CommandLine(command).parseArgs("--config-file", "/no/such/file");
    assertThatThrownBy(command::config).hasMessageContaining("/no/such/file cannot be read");
  }

  @Test
  void configFileDoesNotDropRestrictionOnCommandLine() throws IOException {
    assertThatThrownBy(() -> config("name: m7", "--client-cert-auth", "--tls-min-version=TLS1.3"))
        .hasMessageEndingWith("--skip-setting=client-cert-auth,tls-min-version");
    assertThat(
            config("tls-min-version: TLS1.3", "--tls-min-version=TLS1.3")
                .peers()
                .tls()
                .parameters()
                .protocols())
        .containsExactly("TLSv1.3");
  }

  @Test
  void refusesUnknownVariablesThatLookLikeRestrictions() {
    assertThat(
            UnsupportedEtcdFlagChecker.refusedVariables(
                Map.of(
                    "ETCD_CA_FILE", "ca",
                    "ETCD_CLIENT_CERT_AUHT", "true",
                    "ETCD_CLIENT_CERT_AUTH", "true",
                    "ETCD_TLS_SERVICE_PORT", "2379",
                    "ETCD_VERSION_TAG", "3")))
        .containsOnlyKeys("ETCD_CA_FILE", "ETCD_CLIENT_CERT_AUHT");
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
    List<String> warnings = new ArrayList<>();
    assertThat(EtcdConfigFile.arguments(file, warnings::add, new TreeMap<>()))
        .containsExactly(
            "--name=m7",
            "--max-snapshots=5",
            "--discovery-fallback=proxy",
            "--force-new-cluster=false",
            "--strict-reconfig-check=false");
    assertThat(warnings).hasSize(2).first().asString().contains("unknown key proxy is ignored");
    assertThat(config(yaml).name()).isEqualTo("m7");
  }

  @Test
  void acceptsEmptyAndNestedValuesInConfigFile() throws IOException {
    EtcdConfig config =
        config(
            """
            initial-cluster: ''
            wal-dir: /fast/disk
            cors: ''
            quota-backend-bytes: 8.589934592e+09
            experimental-snapshot-catch-up-entries: 77
            discovery-config: {request-timeout: 1000000000, auth: {username: u}, secure: {cert: ''}}
            cipher-suites: [TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305]
            client-transport-security:
              {cert-file: c, key-file: k, trusted-ca-file: ca, allowed-cn: [ann], ca-file: ''}
            peer-transport-security: {cert-file: '', key-file: '', allowed-cn: null}
            """);
    assertThat(config.storage().dataDirectory()).isEqualTo(Path.of("default.etcd"));
    assertThat(config.storage().walDirectory()).isEqualTo(Path.of("/fast/disk"));
    assertThat(config.limits().quotaBytes()).isEqualTo(8L << 30);
    assertThat(config.raft().retainedEntries()).isEqualTo(77);
    assertThat(config.clients().tls().admission().commonNames()).containsExactly("ann");
    assertThat(config.clients().tls().parameters().cipherSuites())
        .containsExactly("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
    assertThat(config.peers().tls().isSelfSigned()).isTrue();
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
  void emptyValueKeepsItsMeaning() throws IOException {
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
    assertThat(config("strict-reconfig-check: ''").cluster().membership())
        .isEqualTo(config("strict-reconfig-check: true").cluster().membership());
    assertThat(config("data-dir: ''").storage().dataDirectory()).isEqualTo(Path.of(""));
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
