package kontiki.orchestrator.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.LongFunction;
import kontiki.orchestrator.api.tree.JsonArray;
import org.jspecify.annotations.Nullable;

/**
 * The usage of one resource over time, as {@code ctl top --history} shows it.
 *
 * @param samples at equal intervals, oldest first; null for a missing sample
 */
record UsageSeries(List<@Nullable Long> samples) {
  private static final String BARS = "▁▂▃▄▅▆▇█";
  private static final int WIDTH = 20;

  static UsageSeries of(JsonArray values) {
    List<@Nullable Long> samples = new ArrayList<>();
    values.forEach(value -> samples.add(value instanceof Long number ? number : null));
    return new UsageSeries(samples);
  }

  long mean() {
    return Math.round(statistics(samples).getAverage());
  }

  /** Returns the cells for the sparkline, the minimum, the mean and the maximum. */
  List<String> cells(LongFunction<String> format) {
    LongSummaryStatistics all = statistics(samples);
    if (all.getCount() == 0) {
      return Collections.nCopies(4, "<unknown>");
    }
    return List.of(
        sparkline(all.getMax()),
        format.apply(all.getMin()),
        format.apply(mean()),
        format.apply(all.getMax()));
  }

  /** Each bar shows the maximum of its samples, so that a short peak stays visible. */
  private String sparkline(long max) {
    int width = Math.min(WIDTH, samples.size());
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < width; i++) {
      LongSummaryStatistics bar =
          statistics(samples.subList(i * samples.size() / width, (i + 1) * samples.size() / width));
      double height = (double) bar.getMax() / Math.max(1, max) * (BARS.length() - 1);
      line.append(
          bar.getCount() == 0
              ? '·'
              : BARS.charAt(Math.clamp(Math.round(height), 0, BARS.length() - 1)));
    }
    return line.toString();
  }

  private static LongSummaryStatistics statistics(List<@Nullable Long> samples) {
    return samples.stream().filter(Objects::nonNull).mapToLong(Long::longValue).summaryStatistics();
  }
}
