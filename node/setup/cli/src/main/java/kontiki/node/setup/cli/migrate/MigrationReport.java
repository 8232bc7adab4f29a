package kontiki.node.setup.cli.migrate;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a migration moves, leaves out, warns about and is stopped by. Not thread-safe. */
final class MigrationReport {
  private static final int MAX_NAMES_PER_WARNING = 5;

  private final SortedMap<String, Integer> objects = new TreeMap<>();
  private final SortedMap<String, Integer> skippedKeys = new TreeMap<>();
  private final Map<String, List<String>> warnings = new LinkedHashMap<>();
  private final List<String> errors = new ArrayList<>();

  void countObject(String resource) {
    objects.merge(resource, 1, Integer::sum);
  }

  void countSkippedKey(String reason) {
    skippedKeys.merge(reason, 1, Integer::sum);
  }

  /** Adds a warning. Subjects with the same message share a line. */
  void warn(String subject, String message) {
    warnings.computeIfAbsent(message, _ -> new ArrayList<>()).add(subject);
  }

  /** Adds a problem that prevents the migration. */
  void error(String subject, String message) {
    errors.add(subject + ": " + message);
  }

  List<String> errors() {
    return List.copyOf(errors);
  }

  List<String> warnings() {
    List<String> lines = new ArrayList<>();
    warnings.forEach((message, subjects) -> {
      int shown = Math.min(subjects.size(), MAX_NAMES_PER_WARNING);
      String more = shown == subjects.size() ? "" : " and " + (subjects.size() - shown) + " more";
      lines.add(String.join(", ", subjects.subList(0, shown)) + more + ": " + message);
    });
    return lines;
  }

  int objectCount() {
    return objects.values().stream().mapToInt(Integer::intValue).sum();
  }

  void printCounts(PrintWriter out) {
    out.printf("%n%8s  %s%n", "OBJECTS", "RESOURCE");
    objects.forEach((resource, count) -> out.printf("%8d  %s%n", count, resource));
    if (!skippedKeys.isEmpty()) {
      out.printf("%n%8s  %s%n", "KEYS", "NOT MIGRATED");
      skippedKeys.forEach((reason, count) -> out.printf("%8d  %s%n", count, reason));
    }
    out.println();
  }
}
