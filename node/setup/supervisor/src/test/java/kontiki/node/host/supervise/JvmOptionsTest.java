package kontiki.node.host.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmOptionsTest {
  /** Options with paths that only the supervisor knows. */
  private static final List<String> SUPERVISOR_ONLY =
      List.of("-XX:ErrorFile=", "-Djava.io.tmpdir=");

  @TempDir Path installation;

  /**
   * The launcher script duplicates the options, because querying this class would need a JVM first.
   */
  @ParameterizedTest
  @CsvSource({"etcd,ETCD", "apiserver,APISERVER", "together,CONTROL_PLANE"})
  void standaloneComponentHasSupervisedOptions(String role, JvmOptions options)
      throws IOException, InterruptedException {
    List<String> supervised =
        List.of(options.text(installation).split(" ")).stream()
            .filter(option -> SUPERVISOR_ONLY.stream().noneMatch(option::startsWith))
            .toList();
    assertThat(launched(role)).containsExactlyInAnyOrderElementsOf(supervised);
  }

  /** Returns the JVM options that the launcher passes before the class path. */
  private List<String> launched(String role) throws IOException, InterruptedException {
    Path launcher = installation.resolve("kontiki");
    Files.copy(Path.of(System.getProperty("kontiki.root"), "kontiki"), launcher);
    Path run = Files.createDirectories(installation.resolve("node/executable/target/run"));
    Files.writeString(run.resolve("args"), "-cp none");
    Files.writeString(run.resolve("java"), "/bin/echo\n");
    ProcessBuilder command = new ProcessBuilder("sh", launcher.toString(), role);
    command.environment().remove("KONTIKI_JVM_OPTIONS");
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return List.of(output.substring(0, output.indexOf(" @")).split(" +"));
  }
}
