package kontiki.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The measurements of a soak test, one of each series for each round. */
final class SoakSamples {
  private static final int COLUMNS = 4;
  private static final int WIDTH = 320;
  private static final int HEIGHT = 130;

  private final Map<String, List<Long>> series = new TreeMap<>();

  void add(String name, long value) {
    series.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
  }

  /**
   * Describes the series whose median rises in the third quarter, and by over 5% and 3 in the last.
   * A single step, such as a new label value of a metric, is no leak.
   */
  List<String> growing() {
    List<String> growing = new ArrayList<>();
    series.forEach((name, values) -> {
      long earlier = median(values.subList(values.size() / 4, values.size() / 2));
      long before = median(values.subList(values.size() / 2, values.size() * 3 / 4));
      long last = median(values.subList(values.size() * 3 / 4, values.size()));
      if (before > earlier && last - before > Math.max(before / 20, 3)) {
        growing.add("%s from %d to %d".formatted(name, before, last));
      }
    });
    return growing;
  }

  private static long median(List<Long> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  /** Writes soak.tsv, and soak.svg with a plot of each series from zero to its maximum. */
  void write(Path directory) throws IOException {
    List<String> rows = new ArrayList<>();
    StringBuilder plots = new StringBuilder();
    series.forEach((name, values) -> {
      plots.append(plot(rows.size(), name, values));
      rows.add(
          name + "\t" + values.stream().map(String::valueOf).collect(Collectors.joining("\t")));
    });
    Files.createDirectories(directory);
    Files.write(directory.resolve("soak.tsv"), rows);
    Files.writeString(
        directory.resolve("soak.svg"),
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-size='12'>%s</svg>"
            .formatted(COLUMNS * WIDTH, Math.ceilDiv(rows.size(), COLUMNS) * HEIGHT, plots));
  }

  private static String plot(int index, String name, List<Long> values) {
    long max = Math.max(1, Collections.max(values));
    String points =
        IntStream.range(0, values.size())
            .mapToObj(i -> i * 300 / values.size() + "," + (120 - values.get(i) * 100 / max))
            .collect(Collectors.joining(" "));
    return """
    <g transform='translate(%d,%d)'><text y='14'>%s: at most %d</text>
    <rect y='20' width='300' height='100' fill='#eee'/><polyline points='%s' fill='none' stroke='navy'/></g>
    """
        .formatted(index % COLUMNS * WIDTH, index / COLUMNS * HEIGHT, name, max, points);
  }
}
