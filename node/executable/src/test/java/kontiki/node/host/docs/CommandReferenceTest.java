package kontiki.node.host.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference matches the help of the commands. */
class CommandReferenceTest {
  private static final Path DIRECTORY =
      Path.of(System.getProperty("kontiki.root"), "docs", "reference");
  private static final Map<String, String> PAGES = CommandReference.pages();

  @Test
  void pagesAreUpToDate() throws IOException {
    for (var page : PAGES.entrySet()) {
      Path file = DIRECTORY.resolve(page.getKey());
      if (Boolean.getBoolean("golden.rewrite")) {
        Files.writeString(file, page.getValue());
      }
      assertThat(file).as("run this test with -Dgolden.rewrite=true").hasContent(page.getValue());
    }
    assertThat(DIRECTORY.toFile().list())
        // Other tests generate the tables of upstream flags.
        .filteredOn(name -> !name.endsWith("-flags.md"))
        .as("delete the pages of removed commands")
        .containsExactlyInAnyOrderElementsOf(PAGES.keySet());
  }

  @Test
  void everyArgumentHasDescriptionAndLabel() {
    List<String> lines = PAGES.values().stream().flatMap(String::lines).toList();
    assertThat(lines.stream().filter(line -> line.endsWith("` |  |")))
        .as("arguments without a description")
        .isEmpty();
    assertThat(lines.stream().filter(line -> line.matches("\\| `[^|]*<\\w+>.*")))
        .as("arguments that show a field name; set their paramLabel")
        .isEmpty();
  }
}
