package kontiki.node.host.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import kontiki.node.host.Main;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DoctorCommandTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--url=example.com",
        "--url=ftp://example.com",
        "--url=http://user:secret@example.com:99999",
        "--url=http://-x",
        "--image=a b",
        "-o=yaml"
      })
  void invalidFlagsAreRejectedBeforeAnyCheck(String flag, @TempDir Path directory) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    // If the flag were accepted, the missing kubeconfig would still stop the run.
    String kubeconfig = "--kubeconfig=" + directory.resolve("missing");
    assertThat(Main.run(out, out, "doctor", flag, kubeconfig)).isEqualTo(2);
    assertThat(text.toString()).contains(" takes ").doesNotContain("secret");
  }
}
