package kontiki.orchestrator.cli.bench;

import java.util.Arrays;

/** The median, minimum and maximum of some samples; all NaN if there are none. */
record SampleSummary(double median, double min, double max) {

  /** Ignores NaN and infinite samples. */
  static SampleSummary of(double... samples) {
    double[] sorted = Arrays.stream(samples).filter(Double::isFinite).sorted().toArray();
    if (sorted.length == 0) {
      return new SampleSummary(Double.NaN, Double.NaN, Double.NaN);
    }
    int half = sorted.length / 2;
    double median = sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
    return new SampleSummary(median, sorted[0], sorted[sorted.length - 1]);
  }

  /** Summarizes the pairwise ratios of the first samples to the second. */
  static SampleSummary ofRatios(double[] first, double[] second) {
    double[] ratios = new double[Math.min(first.length, second.length)];
    Arrays.setAll(ratios, i -> first[i] / second[i]);
    return of(ratios);
  }
}
