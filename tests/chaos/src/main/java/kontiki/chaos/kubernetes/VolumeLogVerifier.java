package kontiki.chaos.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies successive reads of one pod's log file. Each line has a sequence number and an ID of the
 * writing process, so lines that were lost and rewritten differ from the originals. Thread-safe.
 */
final class VolumeLogVerifier {
  /** The number before the first line, chosen so that all numbers have the same length. */
  static final int SEQUENCE_BASE = 1_000_000;

  private final List<String> entries = new ArrayList<>();
  private Optional<String> violation = Optional.empty();

  /** Compares a read, which may have been truncated in transit, with all earlier reads. */
  synchronized void verify(String text) {
    List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    for (int i = 0; i < lines.size() && violation.isEmpty(); i++) {
      String line = lines.get(i);
      if (!line.startsWith((SEQUENCE_BASE + i + 1) + " ")) {
        violation = Optional.of(describeLine(i, line));
      } else if (i == entries.size()) {
        entries.add(line);
      } else if (!line.equals(entries.get(i))) {
        violation = Optional.of(describeLine(i, line) + ", but was " + entries.get(i));
      }
    }
  }

  private static String describeLine(int index, String line) {
    return "line " + (index + 1) + " of its file is " + line;
  }

  /** Returns the number of lines in the longest read. */
  synchronized int length() {
    return entries.size();
  }

  /** Returns the first violation found, regardless of later reads. */
  synchronized Optional<String> violation() {
    return violation;
  }
}
