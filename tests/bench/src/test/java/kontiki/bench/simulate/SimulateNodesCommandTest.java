package kontiki.bench.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the checks that run before any request is sent. */
class SimulateNodesCommandTest {
  @TempDir Path directory;
  private final StringWriter err = new StringWriter();

  @BeforeEach
  void writeKubeconfigs() throws IOException {
    for (int port = 1; port <= 2; port++) {
      Files.writeString(
          directory.resolve("config" + port),
          """
          current-context: c
          contexts: [{name: c, context: {cluster: c, user: u}}]
          clusters: [{name: c, cluster: {server: "https://127.0.0.1:%s", certificate-authority: ca.crt}}]
          users: [{name: u, user: {token: t}}]
          """
              .formatted(port));
    }
  }

  private int run(String flags) throws Exception {
    var command = new SimulateNodesCommand();
    new CommandLine(command)
        .setErr(new PrintWriter(err, true))
        .parseArgs(
            Stream.of(("--kubeconfig=DIR/config1 " + flags).split(" ", -1))
                .map(word -> word.replace("DIR", directory.toString()))
                .toArray(String[]::new));
    return command.call();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --rounds=0                                      | --rounds must be 1 to 100
          --against-pids=1                                | --against-pids requires --against
          --names=a,b                                     | one name per cluster
          --against=DIR/config2 --names=a,a               | --names must be different
          --names=a\bb                                    | printable characters
          --against=DIR/config2 --pids=1 --against-pids=1 | PID 1 is listed twice
          --pids=99999999                                 | --pids: no process with PID 99999999
          --against=DIR/config2 --against-pids=-1         | --against-pids: no process with PID -1
          --against=DIR/missing                           | missing does not exist
          --plot=DIR/config1                              | ends in .svg
          --plot=DIR/missing/plot.svg                     | its directory does not exist
          """)
  void rejectsBadInput(String flags, String message) {
    assertThatThrownBy(() -> run("--yes " + flags)).hasMessageContaining(message);
  }

  @Test
  void confirmationListsBothClusters() throws Exception {
    assertThat(run("--against=DIR/config2")).isEqualTo(2);
    assertThat(err.toString()).contains("https://127.0.0.1:1 and https://127.0.0.1:2");
  }

  @Test
  void checkingThePlotChangesNoFile() throws IOException {
    var options = new SimulateComparisonOptions();
    options.plot = directory.resolve("plot.svg");
    options.checkPlotWritable();
    assertThat(options.plot).doesNotExist();
    Files.writeString(options.plot, "earlier");
    options.checkPlotWritable();
    assertThat(options.plot).hasContent("earlier");
  }
}
