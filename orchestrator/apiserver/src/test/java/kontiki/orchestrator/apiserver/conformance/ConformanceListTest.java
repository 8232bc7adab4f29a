package kontiki.orchestrator.apiserver.conformance;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Keeps docs/conformance.md up to date. The page lists which API-server-only Kubernetes conformance
 * tests are covered here, and by which test. A test covers a row by using its name.
 */
class ConformanceListTest {
  private static final Path PAGE =
      Path.of(System.getProperty("kontiki.root"), "docs", "conformance.md");
  private static final String BEGIN = "<!-- made by ConformanceListTest -->\n";
  private static final String TESTS = "kontiki.orchestrator.apiserver";

  /** Returns the tests by display name. */
  private static Map<String, String> tests() {
    Map<String, String> tests = new TreeMap<>();
    for (Class<?> type :
        ReflectionSupport.findAllClassesInPackage(
            TESTS, _ -> true, name -> name.endsWith("Test"))) {
      for (Method method : type.getDeclaredMethods()) {
        DisplayName name = method.getAnnotation(DisplayName.class);
        if (name != null) {
          String test = "`" + type.getSimpleName() + "." + method.getName() + "`";
          tests.merge(
              name.value(),
              test,
              (one, other) -> one.compareTo(other) < 0 ? one + ", " + other : other + ", " + one);
        }
      }
    }
    return tests;
  }

  /**
   * Returns the first word of a name. Kubernetes also has non-conformance tests with such names.
   */
  private static String area(String name) {
    return name.split(" ")[0];
  }

  @Test
  void docsListCoveredTests() throws Exception {
    Map<String, String> tests = tests();
    StringBuilder table =
        new StringBuilder("| area | conformance test | shown by |\n|---|---|---|\n");
    int shown = 0;
    List<String> rows;
    try (InputStream lines = getClass().getResourceAsStream("rows.tsv")) {
      rows = new String(lines.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
    for (String row : rows) {
      String[] cells = row.split("\t");
      String test = tests.remove(cells[1]);
      shown += test == null ? 0 : 1;
      table.append(
          "| %s | %s | %s |\n".formatted(cells[0], cells[1], test == null ? "not yet" : test));
    }
    Set<String> areas = rows.stream().map(row -> area(row.split("\t")[1])).collect(toSet());
    assertThat(tests.keySet())
        .as("names of no conformance test")
        .noneMatch(name -> areas.contains(area(name)));
    String counts =
        "%d of %d conformance tests, %d of %d endpoints.\n\n"
            .formatted(
                shown,
                rows.size(),
                ApiEndpointCoverageTest.ALL - ApiEndpointCoverageTest.MISSING,
                ApiEndpointCoverageTest.ALL);
    String page = Files.readString(PAGE);
    String wanted = page.substring(0, page.indexOf(BEGIN) + BEGIN.length()) + counts + table;
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(PAGE, wanted);
    }
    assertThat(Files.readString(PAGE)).isEqualTo(wanted);
  }
}
