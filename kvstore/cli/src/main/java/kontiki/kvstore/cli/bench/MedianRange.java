package kontiki.kvstore.cli.bench;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The median, minimum and maximum of a set of values. */
record MedianRange(double median, double min, double max) {

  /**
   * @param values at least one value
   */
  static MedianRange of(double... values) {
    if (values.length == 0) {
      throw new IllegalArgumentException("a median requires at least one value");
    }
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int half = sorted.length / 2;
    double median = sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
    return new MedianRange(median, sorted[0], sorted[sorted.length - 1]);
  }

  static <T> MedianRange of(List<T> rounds, ToDoubleFunction<T> metric) {
    return of(rounds.stream().mapToDouble(metric).toArray());
  }

  /**
   * Summarizes the pairwise ratios of the first list to the second. Pairs with a zero denominator
   * are skipped. If no pair remains, all values are NaN.
   */
  static <T> MedianRange ofRatios(List<T> first, List<T> second, ToDoubleFunction<T> metric) {
    int pairs = Math.min(first.size(), second.size());
    double[] ratios = new double[pairs];
    int found = 0;
    for (int i = 0; i < pairs; i++) {
      double ratio = metric.applyAsDouble(first.get(i)) / metric.applyAsDouble(second.get(i));
      if (Double.isFinite(ratio)) {
        ratios[found++] = ratio;
      }
    }
    return found == 0
        ? new MedianRange(Double.NaN, Double.NaN, Double.NaN)
        : of(Arrays.copyOf(ratios, found));
  }
}
