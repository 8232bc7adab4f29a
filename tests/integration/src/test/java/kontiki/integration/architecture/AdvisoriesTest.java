package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the tests named in docs/development/advisories.md exist, and that its totals match
 * its tables.
 */
class AdvisoriesTest {
  private static final Path PAGE = ModuleGraph.ROOT.resolve("docs/development/advisories.md");
  private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|Contract))(?:\\.(\\w+))?`");
  private static final Pattern ID = Pattern.compile("CVE-\\d+-\\d+|GHSA(-\\w{4}){3}");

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

  @Test
  void totalsMatchTables() throws IOException {
    List<String> all = advisories(_ -> true);
    int apply = advisories(result -> !result.startsWith("n/a")).size();
    assertThat(all).doesNotHaveDuplicates();
    assertThat(Files.readAllLines(PAGE))
        .contains("Of %d advisories, %d apply to Kontiki.".formatted(all.size(), apply));
  }

  /** Returns the advisory IDs of the rows with this result. */
  private static List<String> advisories(Predicate<String> result) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .map(line -> line.split("\\|", -1))
        .filter(cells -> cells.length == 5 && result.test(cells[3].strip()))
        .flatMap(cells -> ID.matcher(cells[1]).results().map(MatchResult::group))
        .toList();
  }
}
