package kontiki.orchestrator.cli.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Formats benchmark results: one column per server with the median, minimum and maximum of its
 * rounds, and the ratio if there are two servers.
 *
 * @param unit what was counted
 * @param settings the flags of the workload, in order
 */
record Report(
    String name, String unit, SequencedMap<String, String> settings, List<Measured> servers) {
  private static final double MOST_ERRORS = 0.01;
  private static final int LABEL = 28;
  private static final int COLUMN = 30;
  private static final double NANOS_PER_MILLI = 1e6;

  /** The completed rounds of one server. */
  record Measured(String name, List<Round> rounds) {
    double[] figures(ToDoubleFunction<Round> figure) {
      return rounds.stream().mapToDouble(figure).toArray();
    }

    long operations() {
      return rounds.stream().mapToLong(Round::operations).sum();
    }

    Map<String, Long> errors() {
      Map<String, Long> all = new TreeMap<>();
      rounds.forEach(round -> round.errors().forEach((code, n) -> all.merge(code, n, Long::sum)));
      return all;
    }
  }

  /** A metric computed from a round. */
  private record Figure(String label, int digits, ToDoubleFunction<Round> of) {}

  private List<Figure> figures() {
    String each = unit.substring(0, unit.length() - 1);
    return List.of(
        new Figure(unit + "/s", 0, round -> round.operations() / round.seconds()),
        new Figure("p50 ms", 2, round -> millis(round, 50)),
        new Figure("p90 ms", 2, round -> millis(round, 90)),
        new Figure("p99 ms", 2, round -> millis(round, 99)),
        new Figure("max ms", 2, round -> millis(round, 100)),
        new Figure("MB/s", 2, round -> round.bytes() / round.seconds() / 1e6),
        new Figure("KB/" + each, 2, round -> round.bytes() / 1e3 / round.operations()),
        new Figure(
            "server CPU ms/" + each,
            3,
            round -> round.cost().cpuSeconds() * 1e3 / round.operations()),
        new Figure(
            "server heap KB/" + each,
            1,
            round -> round.cost().allocatedBytes() / 1e3 / round.operations()),
        new Figure("server RSS growth MB", 0, round -> round.cost().residentBytes() / 1e6));
  }

  private static double millis(Round round, double percentile) {
    return round.latencies().getValueAtPercentile(percentile) / NANOS_PER_MILLI;
  }

  String text() {
    StringBuilder text = new StringBuilder(name).append(": ");
    text.append(
        settings.entrySet().stream()
            .map(entry -> entry.getKey() + " " + entry.getValue())
            .collect(Collectors.joining(", ")));
    text.append("\n\n");
    boolean compared = servers.size() == 2;
    List<String> names = new ArrayList<>(servers.stream().map(Measured::name).toList());
    if (compared) {
      names.add(names.getFirst() + " / " + names.getLast());
    }
    row(text, "median (range)", names);
    for (Figure figure : figures()) {
      List<String> cells = new ArrayList<>();
      for (Measured server : servers) {
        cells.add(cell(Spread.of(server.figures(figure.of)), figure.digits));
      }
      if (cells.stream().allMatch("-"::equals)) {
        continue;
      }
      if (compared) {
        double[] first = servers.getFirst().figures(figure.of);
        cells.add(cell(Spread.ofRatios(first, servers.getLast().figures(figure.of)), 2));
      }
      row(text, figure.label, cells);
    }
    row(text, unit, servers.stream().map(one -> Long.toString(one.operations())).toList());
    row(text, "errors", servers.stream().map(one -> codes(one.errors())).toList());
    return text.toString();
  }

  private static void row(StringBuilder text, String label, List<String> cells) {
    StringBuilder row = new StringBuilder(("%-" + LABEL + "s").formatted(label));
    cells.forEach(cell -> row.append(("%-" + COLUMN + "s").formatted(cell)));
    text.append(row.toString().stripTrailing()).append('\n');
  }

  private static String cell(Spread spread, int digits) {
    if (Double.isNaN(spread.median())) {
      return "-";
    }
    String number = "%." + digits + "f";
    return String.format(
        Locale.ROOT,
        number + " (" + number + ".." + number + ")",
        spread.median(),
        spread.least(),
        spread.greatest());
  }

  private static String codes(Map<String, Long> errors) {
    return errors.isEmpty()
        ? "0"
        : errors.entrySet().stream()
            .map(entry -> entry.getKey() + " " + entry.getValue())
            .collect(Collectors.joining(", "));
  }

  /** Returns why the benchmark failed, or an empty string if it succeeded. */
  String problem() {
    for (Measured server : servers) {
      Map<String, Long> errors = server.errors();
      long failed = errors.values().stream().mapToLong(Long::longValue).sum();
      if (server.operations() == 0) {
        return server.name() + ": nothing was measured (errors: " + codes(errors) + ")";
      }
      if (failed > MOST_ERRORS * (server.operations() + failed)) {
        return server.name() + ": more than 1% failed (" + codes(errors) + ")";
      }
      for (String fault : WatchCheck.FAULTS) {
        if (errors.containsKey(fault)) {
          return server.name()
              + ": watch events were lost, duplicated or reordered ("
              + codes(errors)
              + ")";
        }
      }
    }
    return "";
  }
}
