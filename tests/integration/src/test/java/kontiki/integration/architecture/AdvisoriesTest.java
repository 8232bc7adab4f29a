package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the tests named in docs/development/advisories.md exist. */
class AdvisoriesTest {
  private static final Path PAGE = ModuleGraph.ROOT.resolve("docs/development/advisories.md");
  private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|Contract))(?:\\.(\\w+))?`");

  @Test
  void everyNamedTestExists() throws IOException {
    List<Path> sources;
    try (Stream<Path> files = Files.walk(ModuleGraph.ROOT)) {
      sources = files.filter(file -> file.toString().contains("/src/test/java/")).toList();
    }
    List<MatchResult> named = TEST.matcher(Files.readString(PAGE)).results().toList();
    List<String> missing = new ArrayList<>();
    for (MatchResult test : named) {
      String declaration = test.group(2) == null ? "class " : "void " + test.group(2) + "(";
      boolean found = false;
      for (Path source : sources) {
        found |=
            source.endsWith(test.group(1) + ".java")
                && Files.readString(source).contains(declaration);
      }
      if (!found) {
        missing.add(test.group());
      }
    }
    assertThat(named).isNotEmpty();
    assertThat(missing).isEmpty();
  }
}
