package kontiki.bench.cost;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The costs of one case at both sizes, and the verdict on them. Immutable.
 *
 * @param size the smaller size
 */
record CostResult(
    Dimension dimension, int size, String name, Measurement small, Measurement large) {
  /** The result that has the CPU time of loading, and the highest memory use of all cases. */
  static final String LOAD = "load";

  static final int GROWTH = 10;
  static final double MAX_RATIO = 2;

  /** Smaller differences are fixed costs, such as a runtime or a preallocated log. */
  private static final long IGNORED_BYTES = 128 << 20;

  record Cost(double cpuMicros, long memoryBytes, long diskBytes) {}

  /** Has either a cost for each server, starting with the reference, or an error. */
  record Measurement(List<Cost> costs, String error) {}

  String error() {
    return small.error.isEmpty() ? large.error : small.error;
  }

  /** Returns what is wrong with the server at that index, compared with the reference. */
  List<String> flags(int server) {
    if (!error().isEmpty()) {
      return List.of("error");
    }
    var flags = new ArrayList<String>();
    compare(server, "cpu", Cost::cpuMicros, 0, flags);
    // Memory and disk use last beyond the case that caused them, so they are judged only once.
    if (name.equals(LOAD)) {
      compare(server, "memory", Cost::memoryBytes, IGNORED_BYTES, flags);
      compare(server, "disk", Cost::diskBytes, IGNORED_BYTES, flags);
    }
    return flags;
  }

  private void compare(
      int server, String label, ToDoubleFunction<Cost> metric, long ignored, List<String> flags) {
    double before = metric.applyAsDouble(small.costs.get(server));
    double after = metric.applyAsDouble(large.costs.get(server));
    double referenceBefore = metric.applyAsDouble(small.costs.getFirst());
    double referenceAfter = metric.applyAsDouble(large.costs.getFirst());
    if (before > Math.max(MAX_RATIO * referenceBefore, referenceBefore + ignored)
        || after > Math.max(MAX_RATIO * referenceAfter, referenceAfter + ignored)) {
      flags.add(label);
    }
    // The second condition accepts a server whose only difference is a lower fixed cost.
    if (after / before > MAX_RATIO * Math.max(1, referenceAfter / referenceBefore)
        && after - before > referenceAfter - referenceBefore + ignored) {
      flags.add(label + "-growth");
    }
  }
}
