package kontiki.kvstore.server.parity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** All parity checks, and the tests that they refer to. */
final class Checklist {
  static final int LINES = 82;

  static final Path ROOT = Path.of(System.getProperty("kontiki.root", "../.."));

  private Checklist() {}

  /** Returns the single-member checks in order. The first one needs a fresh store. */
  static List<Row> alone() {
    List<Row> rows = new ArrayList<>();
    rows.addAll(ReadRows.rows());
    rows.addAll(WriteRows.rows());
    rows.addAll(TxnRows.rows());
    rows.addAll(WatchRows.rows());
    rows.addAll(LeaseRows.rows());
    rows.addAll(MaintenanceRows.rows());
    rows.addAll(AuthRows.rows());
    rows.addAll(ToolRows.rows());
    rows.addAll(OtherRows.rows());
    rows.sort(Comparator.comparingInt(Row::number));
    return rows;
  }

  /** Returns the referenced tests that do not exist. */
  static List<String> missingTests(List<Row> rows) throws IOException {
    TreeMap<String, String> sources = new TreeMap<>();
    for (String module : List.of("kvstore", "pki")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module))) {
        for (Path file : files.filter(path -> path.toString().endsWith("Test.java")).toList()) {
          sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
        }
      }
    }
    return rows.stream()
        .flatMap(row -> row.shownBy().stream())
        .filter(test -> {
          String[] names = test.split("\\.");
          return !sources.getOrDefault(names[0], "").contains("void " + names[1] + "(");
        })
        .toList();
  }
}
