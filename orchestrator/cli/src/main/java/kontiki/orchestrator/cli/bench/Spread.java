package kontiki.orchestrator.cli.bench;

import java.util.Arrays;

/** The median, minimum and maximum of some samples; all NaN if there are none. */
record Spread(double median, double least, double greatest) {

  /** Ignores NaN and infinite samples. */
  static Spread of(double... figures) {
    double[] sorted = Arrays.stream(figures).filter(Double::isFinite).sorted().toArray();
    if (sorted.length == 0) {
      return new Spread(Double.NaN, Double.NaN, Double.NaN);
    }
    int half = sorted.length / 2;
    double median = sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
    return new Spread(median, sorted[0], sorted[sorted.length - 1]);
  }

  /** Summarizes the pairwise ratios of the first samples to the second. */
  static Spread ofRatios(double[] first, double[] second) {
    double[] ratios = new double[Math.min(first.length, second.length)];
    Arrays.setAll(ratios, i -> first[i] / second[i]);
    return of(ratios);
  }
}
