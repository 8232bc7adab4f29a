package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Runs host commands for tests. */
public final class ShellRunner {
  private ShellRunner() {}

  /** Runs a script that must succeed in a directory, and returns its output. */
  public static String run(Path directory, String lines) throws IOException, InterruptedException {
    Process shell = start(directory, "sh", "-ec", lines);
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    assertThat(shell.waitFor()).as("%s: %s", lines, output).isZero();
    return output.strip();
  }

  static Process start(Path directory, String... command) throws IOException {
    var builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().put("LC_ALL", "C");
    return builder.start();
  }
}
