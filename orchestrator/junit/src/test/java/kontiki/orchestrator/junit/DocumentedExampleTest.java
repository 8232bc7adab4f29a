package kontiki.orchestrator.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks that the example in the docs matches a test that runs here. */
class DocumentedExampleTest {
  private static final Path ROOT = Path.of(System.getProperty("kontiki.root"));

  @Test
  void documentedExampleMatchesTest() throws IOException {
    String example =
        Files.readString(
            ROOT.resolve(
                "orchestrator/junit/src/test/java/kontiki/orchestrator/junit/example/DeploymentTest.java"));
    String copied = example.replaceFirst("package .*;", "").strip();
    assertThat(Files.readString(ROOT.resolve("docs/junit.md")))
        .contains("```java\n" + copied + "\n```");
  }
}
