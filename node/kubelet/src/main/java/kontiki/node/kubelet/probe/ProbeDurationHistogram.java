package kontiki.node.kubelet.probe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A histogram of probe durations.
 *
 * @param counts the cumulative count for each of the {@link #BOUNDS}
 */
public record ProbeDurationHistogram(List<Long> counts, long count, double seconds) {
  /** Prometheus' default bucket bounds, in seconds. */
  public static final List<Double> BOUNDS =
      List.of(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0);

  static final ProbeDurationHistogram NONE =
      new ProbeDurationHistogram(Collections.nCopies(BOUNDS.size(), 0L), 0, 0);

  public ProbeDurationHistogram {
    counts = List.copyOf(counts);
  }

  /** Returns a copy with one more observation. */
  ProbeDurationHistogram plus(Duration duration) {
    double observed = duration.toNanos() / 1e9;
    List<Long> updated = new ArrayList<>();
    for (int i = 0; i < counts.size(); i++) {
      updated.add(counts.get(i) + (observed <= BOUNDS.get(i) ? 1 : 0));
    }
    return new ProbeDurationHistogram(updated, count + 1, seconds + observed);
  }
}
