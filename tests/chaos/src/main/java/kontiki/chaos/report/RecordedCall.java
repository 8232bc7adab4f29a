package kontiki.chaos.report;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One operation of any workload, from invocation to return.
 *
 * @param asked the invocation line
 * @param answered the return line, or the invocation line if there is none
 */
record RecordedCall(RecordedLine asked, RecordedLine answered, long endNanos, Ending ending) {

  /** The outcome as known to the client. */
  enum Ending {
    ACKNOWLEDGED("acknowledged"),
    FAILED("failed"),
    UNKNOWN("unknown");

    private final String label;

    Ending(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  String process() {
    return asked.text("process");
  }

  /** Returns the operation name, such as {@code get} or {@code put}. */
  String kind() {
    return asked.text("do");
  }

  /** Returns the keys or the lock name; empty for a workload without keys. */
  Set<String> keys() {
    return asked.fields().entrySet().stream()
        .filter(field -> isKey(field.getKey()))
        .map(Map.Entry::getValue)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static boolean isKey(String field) {
    return field.matches("key\\d*|lock");
  }

  long beginNanos() {
    return asked.nanos();
  }

  long latencyNanos() {
    return Math.max(0, endNanos - beginNanos());
  }

  /** Returns the request fields other than the operation name, as named in the history. */
  Map<String, String> question() {
    return without(asked, "nanos", "type", "process", "do");
  }

  /** Returns the response fields; empty if there was no response. */
  Map<String, String> answer() {
    return answered.equals(asked) ? Map.of() : without(answered, "nanos", "type", "process");
  }

  private static Map<String, String> without(RecordedLine line, String... names) {
    var fields = new LinkedHashMap<>(line.fields());
    for (String name : names) {
      fields.remove(name);
    }
    return fields;
  }

  /** Pairs invocations with their returns, keeping only pending calls in memory. */
  static final class Pairing {
    private final Map<String, RecordedLine> open = new HashMap<>();
    private final Consumer<RecordedCall> reader;
    private long lastNanos;

    Pairing(Consumer<RecordedCall> reader) {
      this.reader = reader;
    }

    void accept(RecordedLine line) {
      switch (line.type()) {
        case "invoke" -> open.put(line.text("process"), line);
        case "ok" -> end(line, Ending.ACKNOWLEDGED);
        case "fail" -> end(line, Ending.FAILED);
        case "info" -> end(line, Ending.UNKNOWN);
        default -> {}
      }
    }

    private void end(RecordedLine line, Ending ending) {
      lastNanos = Math.max(lastNanos, line.nanos());
      var asked = open.remove(line.text("process"));
      if (asked != null) {
        reader.accept(new RecordedCall(asked, line, line.nanos(), ending));
      }
    }

    /**
     * Emits the calls that never returned, with an unknown outcome and lasting until the run's last
     * response.
     */
    void finish() {
      open.values()
          .forEach(asked ->
              reader.accept(
                  new RecordedCall(
                      asked, asked, Math.max(lastNanos, asked.nanos()), Ending.UNKNOWN)));
      open.clear();
    }
  }
}
