package kontiki.bench.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.bench.ReportText;

/**
 * Formats a benchmark report as text: one column per target, with the median, minimum and maximum
 * over the rounds.
 */
final class TextReportFormatter {
  private static final int LABEL_WIDTH = 16;

  private TextReportFormatter() {}

  static String format(KvBenchReport report) {
    var text = new StringBuilder(report.name()).append(": ");
    text.append(ReportText.pairs(report.settings())).append("\n\n");
    var measured = report.targets().stream().filter(result -> !result.rounds().isEmpty()).toList();
    if (!measured.isEmpty()) {
      rows(report, measured).forEach(text::append);
    }
    for (var target : report.targets()) {
      if (target.rounds().size() < report.rounds()) {
        text.append(
            "%s: %d of %d rounds are complete\n"
                .formatted(target.name(), target.rounds().size(), report.rounds()));
      }
    }
    if (report.isComparison()) {
      appendRatios(report, text);
    }
    return text.toString();
  }

  private static List<String> rows(KvBenchReport report, List<KvBenchReport.TargetResult> targets) {
    var rows = new ArrayList<String>();
    rows.add(
        row("median (range)", targets.stream().map(KvBenchReport.TargetResult::name).toList()));
    for (var metric : KvBenchReport.Metric.values()) {
      if (metric != KvBenchReport.Metric.MEGABYTES_PER_SECOND
          || targets.stream().anyMatch(result -> result.spread(metric).max() > 0)) {
        int digits = digits(metric);
        rows.add(
            row(
                label(metric, report.unit()),
                targets.stream()
                    .map(result -> ReportText.cell(result.spread(metric), digits))
                    .toList()));
      }
    }
    rows.add(
        row(
            report.unit(),
            targets.stream().map(result -> Long.toString(result.operations())).toList()));
    rows.add(
        row(
            "errors",
            targets.stream()
                .map(result -> result.failed() == 0 ? "0" : ReportText.pairs(result.errors()))
                .toList()));
    return rows;
  }

  private static String label(KvBenchReport.Metric metric, String unit) {
    return switch (metric) {
      case PER_SECOND -> unit + "/s";
      case P50 -> "p50 ms";
      case P90 -> "p90 ms";
      case P99 -> "p99 ms";
      case P999 -> "p99.9 ms";
      case MAX -> "max ms";
      case MEGABYTES_PER_SECOND -> "MB/s";
    };
  }

  private static int digits(KvBenchReport.Metric metric) {
    return metric == KvBenchReport.Metric.PER_SECOND ? 0 : 2;
  }

  private static String row(String label, List<String> cells) {
    return ReportText.row(label, LABEL_WIDTH, cells);
  }

  private static void appendRatios(KvBenchReport report, StringBuilder text) {
    text.append('\n')
        .append(report.targets().getFirst().name())
        .append(" / ")
        .append(report.targets().getLast().name())
        .append(": ");
    text.append(
        KvBenchReport.Metric.COMPARED.stream()
            .map(metric ->
                label(metric, report.unit()).replace(" ms", "")
                    + " "
                    + ReportText.cell(report.ratio(metric), 2))
            .collect(Collectors.joining(", ")));
    text.append('\n');
  }
}
