package kontiki.chaos.report;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One operation of any workload, from invocation to return.
 *
 * @param completion the return line, or the invocation line if there is none
 */
record RecordedCall(
    RecordedLine invocation, RecordedLine completion, long endNanos, Status status) {

  /** The outcome as known to the client. */
  enum Status {
    ACKNOWLEDGED,
    FAILED,
    UNKNOWN;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  String process() {
    return invocation.text("process");
  }

  /** Returns the operation name, such as {@code get} or {@code put}. */
  String kind() {
    return invocation.text("do");
  }

  /** Returns the keys or the lock name; empty for a workload without keys. */
  Set<String> keys() {
    return invocation.fields().entrySet().stream()
        .filter(field -> isKey(field.getKey()))
        .map(Map.Entry::getValue)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static boolean isKey(String field) {
    return field.matches("key\\d*|lock");
  }

  long beginNanos() {
    return invocation.nanos();
  }

  long latencyNanos() {
    return Math.max(0, endNanos - beginNanos());
  }

  /** Returns the request fields other than the operation name, as named in the history. */
  Map<String, String> requestFields() {
    return without(invocation, "nanos", "type", "process", "do");
  }

  /** Returns the response fields; empty if there was no response. */
  Map<String, String> responseFields() {
    return completion.equals(invocation)
        ? Map.of()
        : without(completion, "nanos", "type", "process");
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
        case "ok" -> end(line, Status.ACKNOWLEDGED);
        case "fail" -> end(line, Status.FAILED);
        case "info" -> end(line, Status.UNKNOWN);
        default -> {}
      }
    }

    private void end(RecordedLine line, Status status) {
      lastNanos = Math.max(lastNanos, line.nanos());
      var invocation = open.remove(line.text("process"));
      if (invocation != null) {
        reader.accept(new RecordedCall(invocation, line, line.nanos(), status));
      }
    }

    /** Emits the calls that never returned as unknown, lasting until the run's last response. */
    void finish() {
      open.values()
          .forEach(invocation ->
              reader.accept(
                  new RecordedCall(
                      invocation,
                      invocation,
                      Math.max(lastNanos, invocation.nanos()),
                      Status.UNKNOWN)));
      open.clear();
    }
  }
}
