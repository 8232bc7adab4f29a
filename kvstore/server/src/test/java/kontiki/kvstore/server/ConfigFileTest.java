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
import java.util.Objects;
import java.util.TreeMap;
import kontiki.kvstore.server.corruption.CorruptionCheck;
import kontiki.kvstore.server.membership.MembershipSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests that every key of etcd's configuration file is supported, or named in a warning or error.
 */
class ConfigFileTest {
  @TempDir Path directory;

  @Test
  void acceptsDeprecatedKeys() throws IOException {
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
  }

  @Test
  void emptyValueKeepsItsMeaning() throws IOException {
    assertThat(config("strict-reconfig-check: ''").cluster().membership())
        .isEqualTo(config("strict-reconfig-check: true").cluster().membership());
    assertThat(config("data-dir: ''").storage().dataDirectory()).isEqualTo(Path.of(""));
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

  private EtcdConfig config(String yaml, String... arguments) throws IOException {
    Path file = Files.writeString(directory.resolve("etcd.yaml"), yaml);
    EtcdCommand command = new EtcdCommand();
    List<String> all = new ArrayList<>(Arrays.asList(arguments));
    all.add("--config-file=" + file);
    new CommandLine(command).parseArgs(all.toArray(String[]::new));
    return command.config();
  }
}
