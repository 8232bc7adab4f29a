package kontiki.bench.kv;

import java.util.Map;
import kontiki.bench.MedianRange;
import kontiki.kvstore.cli.output.GoJsonWriter;

/** Formats a benchmark report, with every round, as one line of JSON. No value is null or NaN. */
final class JsonReportFormatter {
  private static final int DIGITS = 3;

  private JsonReportFormatter() {}

  static String format(KvBenchReport report) {
    var json = new GoJsonWriter().open('{');
    json.name("benchmark").string(report.name()).name("unit").string(report.unit());
    json.name("settings").open('{');
    report.settings().forEach((name, value) -> json.name(name).string(value));
    json.close('}').field("rounds", report.rounds()).name("targets").open('[');
    report.targets().forEach(target -> target(json, target));
    json.close(']');
    if (report.isComparison()) {
      json.name("ratios").open('{');
      for (var metric : KvBenchReport.Metric.COMPARED) {
        spread(json, metric.jsonName.replace("Millis", ""), report.ratio(metric));
      }
      json.close('}');
    }
    return json.close('}') + "\n";
  }

  private static void target(GoJsonWriter json, KvBenchReport.TargetResult target) {
    json.open('{').name("name").string(target.name()).name("endpoints").open('[');
    target.endpoints().forEach(json::string);
    json.close(']').field("operations", target.operations());
    errors(json, target.errors());
    if (!target.rounds().isEmpty()) {
      json.name("median").open('{');
      for (var metric : KvBenchReport.Metric.values()) {
        spread(json, metric.jsonName, target.spread(metric));
      }
      json.close('}');
    }
    json.name("rounds").open('[');
    target.rounds().forEach(round -> round(json, round));
    json.close(']').close('}');
  }

  private static void round(GoJsonWriter json, RoundResult round) {
    json.open('{').field("operations", round.operations());
    for (var metric : KvBenchReport.Metric.values()) {
      json.field(metric.jsonName, metric.extractor.applyAsDouble(round), DIGITS);
    }
    errors(json, round.errors());
    json.close('}');
  }

  private static void errors(GoJsonWriter json, Map<String, Long> errors) {
    json.name("errors").open('{');
    errors.forEach(json::field);
    json.close('}');
  }

  private static void spread(GoJsonWriter json, String name, MedianRange spread) {
    if (Double.isFinite(spread.median())) {
      json.name(name).open('{');
      json.field("median", spread.median(), DIGITS);
      json.field("min", spread.min(), DIGITS);
      json.field("max", spread.max(), DIGITS).close('}');
    }
  }
}
