package kontiki.node.host.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Checks the table in docs/conformance.md that maps the conformance tests which need nodes to the
 * tests in this package. A test covers a row by using its name as the display name.
 */
class NodeConformanceListTest {
  private static final Path PAGE =
      Path.of(System.getProperty("kontiki.root"), "docs", "conformance.md");
  private static final String BEGIN = "<!-- made by NodeConformanceListTest -->\n";
  private static final String END = "<!-- end -->\n";

  @Test
  void documentationMatchesTests() throws IOException {
    Map<String, String> tests = tests();
    int shown = 0;
    StringBuilder table =
        new StringBuilder("| area | conformance test | shown by |\n|---|---|---|\n");
    List<String> rows = rows();
    for (String row : rows) {
      String[] cells = row.split("\t");
      String test = tests.remove(cells[1]);
      shown += test == null ? 0 : 1;
      table.append(
          "| %s | %s | %s |\n".formatted(cells[0], cells[1], test == null ? "not yet" : test));
    }
    assertThat(tests.keySet()).as("names of no conformance test").isEmpty();
    String page = Files.readString(PAGE);
    String wanted =
        page.substring(0, page.indexOf(BEGIN) + BEGIN.length())
            + "%d of %d conformance tests that need nodes.\n\n".formatted(shown, rows.size())
            + table
            + page.substring(page.indexOf(END));
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(PAGE, wanted);
    }
    assertThat(Files.readString(PAGE)).isEqualTo(wanted);
  }

  /** Returns the test methods, keyed by the name of their conformance test. */
  private static Map<String, String> tests() {
    Map<String, String> tests = new TreeMap<>();
    for (Class<?> type :
        ReflectionSupport.findAllClassesInPackage(
            NodeConformanceListTest.class.getPackageName(), _ -> true, _ -> true)) {
      for (Method method : type.getDeclaredMethods()) {
        DisplayName name = method.getAnnotation(DisplayName.class);
        if (name != null) {
          String test = "`" + type.getSimpleName() + "." + method.getName() + "`";
          assertThat(tests.put(name.value(), test)).as(name.value()).isNull();
        }
      }
    }
    return tests;
  }

  private static List<String> rows() throws IOException {
    try (InputStream lines = NodeConformanceListTest.class.getResourceAsStream("rows.tsv")) {
      return new String(lines.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }
}
