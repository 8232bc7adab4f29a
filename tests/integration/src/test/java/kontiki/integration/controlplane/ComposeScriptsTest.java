package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import kontiki.node.host.Main;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands and options that deployment scripts use. The services need no node. */
@ExtendWith(SharedControlPlaneExtension.class)
class ComposeScriptsTest {
  private final Path file;
  private final Path kubeconfig;
  private String project = "";

  ComposeScriptsTest(@TempDir Path directory, TestControlPlane controlPlane)
      throws IOException, InterruptedException {
    kubeconfig = controlPlane.adminKubeconfig();
    file =
        Files.writeString(
            directory.resolve("compose.yaml"),
            """
            volumes: {data: {}, unused: {}}
            x-idle: &idle {scale: 0, restart: always}
            services:
              db: {<<: *idle, image: postgres, volumes: ['data:/data']}
              web: {<<: *idle, image: shop, depends_on: [db]}
              mail: {<<: *idle, image: postfix}
              debug: {<<: *idle, image: shell, profiles: [tools]}
            """);
  }

  @BeforeEach
  void nameProject(TestInfo test) {
    project = "scripts-" + test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
  }

  private static String run(int code, String command) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    assertThat(Main.run(writer, writer, command.split(" ", -1)))
        .as("%s: %s", command, output)
        .isEqualTo(code);
    return output.toString().strip().replace('\n', ' ');
  }

  private String offline(int code, String command) {
    return run(code, "compose -f " + file + " -p " + project + " " + command);
  }

  private String compose(int code, String command) {
    return offline(code, command + " --kubeconfig=" + kubeconfig);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          config -q                                   | ''
          --ansi never --progress plain config --services | db web mail
          config --images web                         | postgres shop
          config --volumes                            | data
          config --networks                           | default
          config --profiles                           | tools
          version --short                             | 5.5.1
          """)
  void printsNames(String command, String expected) {
    assertThat(offline(0, command)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          kill -s HUP web          | Docker Compose's 'kill' is not supported: use 'kontiki compose stop -t 0'
          --compatibility up -d    | Docker Compose's '--compatibility' is not supported
          up --exit-code-from=web  | '--exit-code-from' is not supported: use 'kontiki compose run --rm SERVICE'
          run --use-aliases web sh | Docker Compose's '--use-aliases' is not supported
          ps --exit-code-from web  | unknown option '--exit-code-from'
          stpo                     | did you mean 'stop'?
          down --rmi some          | --rmi must be local or all
          """)
  void explainsWhatIsMissing(String command, String expected) {
    assertThat(offline(2, command)).contains(expected);
  }

  @Test
  void rmDeletesStoppedServices() {
    compose(0, "up -d --quiet-pull --pull missing");
    assertThat(compose(0, "rm -f")).isEqualTo("No stopped containers");
    compose(0, "stop mail");
    assertThat(compose(0, "ps --format json")).isEmpty();
    assertThat(compose(0, "ps -a --format json"))
        .contains("\"Service\":\"mail\",\"State\":\"exited\"");
    assertThat(compose(0, "ps --services --filter status=exited")).isEqualTo("mail");
    assertThat(compose(1, "rm")).contains("nothing was deleted");
    compose(0, "rm -f");
    assertThat(compose(0, "ps -a --services")).isEqualTo("db web");
    compose(0, "rm -sfv db");
    assertThat(compose(0, "ps -a --services")).isEqualTo("web");
    assertThat(compose(0, "down")).contains("The volume data is kept");
  }

  @Test
  void downTakesServices() {
    compose(0, "up -d");
    compose(1, "down absent");
    assertThat(compose(0, "down -t 0 --rmi local db")).contains("--rmi deletes no images");
    assertThat(compose(0, "ps -a --services")).isEqualTo("mail");
    compose(0, "down -v -t 0");
    assertThat(compose(0, "ps -a --services")).isEmpty();
  }
}
