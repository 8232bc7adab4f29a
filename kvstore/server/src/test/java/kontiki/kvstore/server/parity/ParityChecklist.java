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
final class ParityChecklist {
  static final int LINES = 82;

  static final Path ROOT = Path.of(System.getProperty("kontiki.root", "../.."));

  private ParityChecklist() {}

  /** Returns the single-member checks in order. The first one needs a fresh store. */
  static List<ParityCheck> singleMemberRows() {
    List<ParityCheck> rows = new ArrayList<>();
    rows.addAll(RangeChecks.rows());
    rows.addAll(WriteChecks.rows());
    rows.addAll(TxnChecks.rows());
    rows.addAll(WatchChecks.rows());
    rows.addAll(LeaseChecks.rows());
    rows.addAll(MaintenanceChecks.rows());
    rows.addAll(AuthChecks.rows());
    rows.addAll(CliToolChecks.rows());
    rows.addAll(MiscellaneousChecks.rows());
    rows.sort(Comparator.comparingInt(ParityCheck::number));
    return rows;
  }

  /** Returns the referenced tests that do not exist. */
  static List<String> missingTests(List<ParityCheck> rows) throws IOException {
    TreeMap<String, String> sources = new TreeMap<>();
    for (String module : List.of("kvstore", "pki")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module))) {
        for (Path file : files.filter(path -> path.toString().endsWith("Test.java")).toList()) {
          sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
        }
      }
    }
    return rows.stream()
        .flatMap(row -> row.coveredBy().stream())
        .filter(test -> {
          String[] names = test.split("\\.");
          return !sources.getOrDefault(names[0], "").contains("void " + names[1] + "(");
        })
        .toList();
  }
}
