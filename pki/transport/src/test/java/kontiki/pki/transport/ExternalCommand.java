package kontiki.pki.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** Runs a command on the host and returns its output. */
record ExternalCommand(int exitCode, String output) {
  private static final int DEADLINE_SECONDS = 30;

  /** Skips the test if the command is not installed. */
  static ExternalCommand run(String input, String... command)
      throws IOException, InterruptedException {
    boolean there =
        List.of("/usr/bin", "/bin", "/usr/local/bin").stream()
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, command[0])));
    Assumptions.assumeTrue(there, () -> command[0] + " is not installed here");
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(input.getBytes(UTF_8));
    } catch (IOException e) {
      // The command exited without reading its input; its output says why.
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (!process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException(command[0] + " did not exit");
    }
    return new ExternalCommand(process.exitValue(), output);
  }
}
