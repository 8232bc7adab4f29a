package kontiki.ci;

import java.time.Duration;
import java.util.List;

/**
 * Tests that run together.
 *
 * @param time how long they take on two idle cores
 * @param words the arguments of the command, as the table has them
 * @param sources the source files of the test classes
 */
record Suite(String name, Duration time, Kind kind, List<String> words, List<String> sources) {
  enum Kind {
    ALWAYS,
    COMMAND,
    JUNIT,
    CONFORMANCE,
    E2E
  }

  /** Returns the command, which runs in the repository's root. */
  String command() {
    String arguments = String.join(" ", words);
    return switch (kind) {
      case ALWAYS, COMMAND -> arguments;
      case JUNIT -> ".ci/test only " + arguments;
      case CONFORMANCE -> ".ci/testing/conformance " + arguments;
      case E2E -> ".ci/e2e " + arguments;
    };
  }
}
