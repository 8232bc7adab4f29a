package kontiki.bench;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The median, minimum and maximum of some samples; all NaN if there are none. */
public record MedianRange(double median, double min, double max) {

  /** Ignores NaN and infinite samples. */
  public static MedianRange of(double... samples) {
    double[] sorted = Arrays.stream(samples).filter(Double::isFinite).sorted().toArray();
    if (sorted.length == 0) {
      return new MedianRange(Double.NaN, Double.NaN, Double.NaN);
    }
    int half = sorted.length / 2;
    double median = sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
    return new MedianRange(median, sorted[0], sorted[sorted.length - 1]);
  }

  public static <T> MedianRange of(List<T> rounds, ToDoubleFunction<T> metric) {
    return of(rounds.stream().mapToDouble(metric).toArray());
  }

  /**
   * Summarizes the pairwise ratios of the first list to the second. Pairs with a zero denominator
   * are skipped. If no pair remains, all values are NaN.
   */
  public static <T> MedianRange ofRatios(
      List<T> first, List<T> second, ToDoubleFunction<T> metric) {
    double[] ratios = new double[Math.min(first.size(), second.size())];
    Arrays.setAll(
        ratios, i -> metric.applyAsDouble(first.get(i)) / metric.applyAsDouble(second.get(i)));
    return of(ratios);
  }
}
