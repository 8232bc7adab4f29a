package kontiki.chaos.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies successive reads of one pod's log file. Each line has a sequence number and an ID of the
 * writing process, so lines that were lost and rewritten differ from the originals. Thread-safe.
 */
final class Diary {
  /** The number before the first line, chosen so that all numbers have the same length. */
  static final int COVER = 1_000_000;

  private final List<String> pages = new ArrayList<>();
  private Optional<String> fault = Optional.empty();

  /** Compares a read, which may have been truncated in transit, with all earlier reads. */
  synchronized void compare(String text) {
    List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    for (int i = 0; i < lines.size() && fault.isEmpty(); i++) {
      String line = lines.get(i);
      if (!line.startsWith((COVER + i + 1) + " ")) {
        fault = Optional.of(says(i, line));
      } else if (i == pages.size()) {
        pages.add(line);
      } else if (!line.equals(pages.get(i))) {
        fault = Optional.of(says(i, line) + ", and has said " + pages.get(i));
      }
    }
  }

  private static String says(int index, String line) {
    return "line " + (index + 1) + " of its diary says " + line;
  }

  /** Returns the number of lines in the longest read. */
  synchronized int length() {
    return pages.size();
  }

  /** Returns the first violation found, regardless of later reads. */
  synchronized Optional<String> fault() {
    return fault;
  }
}
