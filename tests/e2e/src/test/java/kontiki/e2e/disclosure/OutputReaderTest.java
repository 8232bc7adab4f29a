package kontiki.e2e.disclosure;

import static kontiki.e2e.disclosure.OutputReader.FILE;
import static kontiki.e2e.disclosure.OutputReader.matches;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import kontiki.e2e.fixture.LocalCommands;
import org.junit.jupiter.api.Test;

/** Needs no cluster, so that a change that adds an output fails at once. */
class OutputReaderTest {
  @Test
  void listHasEachCommandAndDashboardQuery() throws IOException {
    Path api = Path.of("orchestrator/dashboard/src/main/resources/dashboard/api.d.ts");
    String queries =
        matches(
                "(?s)interface Queries \\{(.*?)\n}",
                Files.readString(LocalCommands.ROOT.resolve(api)))
            .getFirst();
    assertThat(FILE.path("dashboard").propertyNames())
        .containsExactlyInAnyOrderElementsOf(matches("(?m)^  \"?([\\w-]+)\"?:", queries));

    Set<String> commands = new TreeSet<>();
    try (Stream<Path> pages = Files.list(LocalCommands.ROOT.resolve("docs/reference"))) {
      for (Path page : pages.toList()) {
        commands.addAll(matches("(?m)^#+ kontiki ([a-z -]+)$", Files.readString(page)));
      }
    }
    List<String> listed = new ArrayList<>(FILE.path("commands").propertyNames());
    FILE.path("skipped").forEach(names -> names.forEach(name -> listed.add(name.asString())));
    assertThat(commands).containsAll(listed);
    assertThat(commands)
        .as("commands that disclosure/outputs.yaml neither runs nor skips")
        .filteredOn(name -> listed.stream().noneMatch(one -> isIn(name, one) || isIn(one, name)))
        .isEmpty();
  }

  private static boolean isIn(String command, String group) {
    return (command + " ").startsWith(group + " ");
  }
}
