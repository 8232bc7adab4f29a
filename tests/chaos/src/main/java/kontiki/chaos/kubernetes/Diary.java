package kontiki.chaos.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What has been read of one pod's diary. A page is a line: its number, and the mark of the process
 * that wrote it. By the mark, pages that were lost and written again differ from the first ones.
 * Thread-safe.
 */
final class Diary {
  /** Before the first page: with it all numbers are of one length. */
  static final int COVER = 1_000_000;

  private final List<String> pages = new ArrayList<>();
  private Optional<String> fault = Optional.empty();

  /** Compares a reading, which may have been cut short on its way, with all before it. */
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

  /** How many pages the longest reading had. */
  synchronized int length() {
    return pages.size();
  }

  /** The first thing that was wrong, whatever later readings said. */
  synchronized Optional<String> fault() {
    return fault;
  }
}
