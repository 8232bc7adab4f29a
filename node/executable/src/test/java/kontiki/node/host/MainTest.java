package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import kontiki.base.cli.ErrorFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MainTest {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
  }

  @Test
  void helpListsCommandsAndExample() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString())
        .contains("Usage: kontiki")
        .contains("  up           Start a cluster.")
        .contains("  kv           Work with the datastore, as with etcdctl.")
        .contains("sudo ./kontiki up --nodes 2")
        .doesNotContain("supervise");
  }

  @Test
  void showsHelpWithoutCommand() {
    assertThat(run()).isZero();
    assertThat(out.toString()).contains("Single-host cluster:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--version", "version"})
  void printsBuildVersion(String asked) {
    assertThat(run(asked)).isZero();
    assertThat(out.toString().strip())
        .matches("kontiki \\d+\\.\\d+\\.\\d+ \\(commit [0-9a-z]+(-dirty)?, Java .+\\)");
  }

  @Test
  void unknownCommandSuggestsNearestName() {
    assertThat(run("staus")).isEqualTo(2);
    assertThat(err.toString())
        .isEqualToIgnoringNewLines(
            "error: unknown command 'staus'; did you mean 'status'? (see 'kontiki --help')");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "up", "ctl get", "kv lease revoke"})
  void helpIsAlsoACommand(String command) {
    assertThat(run(("help " + command).split(" "))).isZero();
    assertThat(out.toString()).startsWith("Usage: kontiki " + command);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          kubectl get pods        | did you mean 'ctl'?
          get pods                | did you mean 'ctl get'?
          put a b                 | did you mean 'kv put'?
          help staus              | did you mean 'status'?
          pki lst                 | unknown command 'lst'; did you mean 'list'?
          status now              | unexpected argument 'now'
          pki issue API_SERVER x  | invalid value for SET: 'API_SERVER' is not one of store-peer,
          pki list --name docs    | select a cluster with --cluster-name NAME
          kv get a --name=docs    | select a cluster with --cluster-name NAME
          ctl get pods --name a   | select a cluster with --cluster-name NAME
          status --cluster docs   | select a cluster with --cluster-name NAME
          backup --cluster-name a ls | --cluster-name NAME after the subcommand
          completion @/dev/null   | '@/dev/null' is not one of bash, zsh, fish
          """)
  void usageErrorsSayWhatToDo(String line, String message) {
    assertThat(run(line.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains(message).hasLineCount(1);
  }

  @Test
  void snapshotCommandHasSaveAndRestore(@TempDir Path directory) throws IOException {
    assertThat(run("kv", "snapshot", "--help")).isZero();
    assertThat(out.toString()).contains("save", "status", "restore");
    Path file = Files.write(directory.resolve("none.db"), new byte[100_000]);
    Path data = directory.resolve("m1");
    assertThat(run("kv", "snapshot", "restore", file.toString(), "--data-dir", data.toString()))
        .isEqualTo(1);
    assertThat(err.toString())
        .startsWith("error: " + file + " does not end with a checksum")
        .hasLineCount(1);
    assertThat(data).doesNotExist();
  }

  @Test
  void kvCommandsAcceptDataDirectories(@TempDir Path directory) {
    assertThat(run("kv", "hashkv", directory.toString())).isEqualTo(1);
    assertThat(err.toString())
        .startsWith("error: " + directory + " is not the data directory of a member")
        .hasLineCount(1);
  }

  @Test
  void envtestReplacesOnlyItsOwnScripts(@TempDir Path directory) throws IOException {
    assertThat(run("envtest", directory.toString())).isZero();
    assertThat(run("envtest", directory.toString())).isZero();
    assertThat(out.toString().lines()).containsOnly(directory.toString());
    assertThat(directory.resolve("kube-scheduler")).isExecutable();
    Path binary = Files.writeString(directory.resolve("etcd"), "a real binary");
    assertThat(run("envtest", directory.toString())).isEqualTo(1);
    assertThat(err.toString()).contains(binary + " exists and was not written by this command");
    assertThat(binary).hasContent("a real binary");
  }

  @Test
  void refusesUnimplementedKubernetesFlagByName() {
    assertThat(run("apiserver", "--authorization-policy-file=abac.json")).isEqualTo(2);
    assertThat(err.toString()).contains("--authorization-policy-file is not supported: ABAC");
  }

  @Test
  void unknownOptionPrintsOneLine() {
    assertThat(run("completion", "--colour", "bash")).isEqualTo(2);
    assertThat(err.toString().strip().lines()).hasSize(1);
    assertThat(err.toString()).startsWith("error: ").contains("kontiki completion --help");
  }

  @Test
  void errorsAreOneDescriptiveLine() {
    assertThat(ErrorFormatter.format(new UncheckedIOException(new NoSuchFileException("a/b"))))
        .isEqualTo("error: there is no file a/b");
    assertThat(ErrorFormatter.format(new IOException("one\n  two"))).isEqualTo("error: one | two");
    assertThat(ErrorFormatter.format(new IllegalStateException()))
        .isEqualTo("error: IllegalStateException");
  }

  @Test
  void formatsNumbersAlikeInEveryLocale() throws Exception {
    try (ServerSocket unused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-Duser.language=ar",
                  "-Duser.country=EG",
                  "-cp",
                  System.getProperty("java.class.path"),
                  Main.class.getName(),
                  "kv",
                  "bench",
                  "put",
                  "--key-size",
                  "1",
                  "--endpoints",
                  "http://127.0.0.1:" + unused.getLocalPort())
              .redirectErrorStream(true)
              .start();
      assertThat(process.getInputStream().readAllBytes())
          .asString(StandardCharsets.UTF_8)
          .contains("a key of 1 bytes");
    }
  }
}
