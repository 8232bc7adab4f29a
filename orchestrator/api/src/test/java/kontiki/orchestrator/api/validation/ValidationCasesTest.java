package kontiki.orchestrator.api.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that invalid objects of every kind produce the same errors as in Kubernetes. */
class ValidationCasesTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "validation.md");
  private static final String MARK = "<!-- made by CasesTest -->\n";
  private static final List<String> FILES =
      List.of("pods", "workloads", "services", "config", "storage", "access", "policy");

  static Stream<ValidationCases.Case> cases() throws IOException {
    List<ValidationCases.Case> all = new ArrayList<>();
    for (String name : FILES) {
      try (InputStream file = ValidationCasesTest.class.getResourceAsStream(name + ".cases")) {
        assertThat(file).as(name).isNotNull();
        all.addAll(ValidationCases.read(new String(file.readAllBytes(), StandardCharsets.UTF_8)));
      }
    }
    return all.stream();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void errorsMatchKubernetes(ValidationCases.Case one) {
    List<String> found = one.actualErrors();
    if (one.enforced()) {
      assertThat(one.matches(found))
          .as("%s%nfound  %s%nwanted %s", one, found, one.errors())
          .isTrue();
    } else {
      assertThat(one.matches(found)).as("%s is now enforced: remove its ! mark", one).isFalse();
    }
  }

  @Test
  void documentedRuleCountsAreCurrent() throws IOException {
    Map<String, int[]> counts = new TreeMap<>();
    cases()
        .filter(one -> !one.line().isEmpty())
        .forEach(one -> {
          int[] count = counts.computeIfAbsent(one.kind(), kind -> new int[2]);
          count[one.enforced() ? 0 : 1]++;
        });
    StringBuilder table =
        new StringBuilder("| kind | as Kubernetes | otherwise |\n|---|---|---|\n");
    counts.forEach((kind, count) ->
        table.append(
            "| %s | %d | %s |\n".formatted(kind, count[0], count[1] == 0 ? "" : count[1])));
    String page = Files.readString(PAGE);
    String made = page.substring(0, page.indexOf(MARK) + MARK.length()) + table;
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(PAGE, made);
    }
    assertThat(page).as("run it with -Dgolden.rewrite=true").isEqualTo(made);
  }
}
