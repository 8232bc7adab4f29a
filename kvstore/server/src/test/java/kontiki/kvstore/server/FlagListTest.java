package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.kvstore.server.EtcdFlags.Treatment;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Tests that every etcd flag and variable is supported, or named in a warning or error. */
class FlagListTest {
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
            .map(FlagListTest::row)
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

  private static List<String> warnings(String... arguments) {
    return UnsupportedEtcdFlagChecker.check(List.of(arguments), Map.of());
  }

  private static void assertRejected(String text, String... arguments) {
    assertThatThrownBy(() -> warnings(arguments))
        .isInstanceOf(EtcdMemberStartException.class)
        .hasMessageContaining(text);
  }
}
