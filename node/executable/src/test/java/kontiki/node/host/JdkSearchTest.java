package kontiki.node.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests node/distribution/launcher/jdk. The end-to-end part ordinary_user builds under sudo. */
class JdkSearchTest {
  @TempDir Path runtime;

  @Test
  void replacesAJavaHomeWithoutJavacByTheJdkOnThePath() throws Exception {
    Path jdk = Path.of(System.getProperty("java.home"));
    Files.createSymbolicLink(
        Files.createDirectory(runtime.resolve("bin")).resolve("java"), jdk.resolve("bin/java"));
    ProcessBuilder shell =
        new ProcessBuilder(
            "bash",
            "-euc",
            "set -o pipefail; . \"$0\"; echo \"$JAVA_HOME\"",
            System.getProperty("kontiki.root") + "/node/distribution/launcher/jdk");
    shell.environment().put("JAVA_HOME", runtime.toString());
    shell.environment().put("PATH", jdk + "/bin:/usr/bin:/bin");

    assertThat(new String(shell.start().getInputStream().readAllBytes(), UTF_8))
        .isEqualTo(jdk + "\n");
  }
}
