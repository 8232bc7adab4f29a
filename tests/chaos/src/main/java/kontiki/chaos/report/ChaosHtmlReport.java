package kontiki.chaos.report;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.report.RecordedCall.Status;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Renders a run as one self-contained HTML page for desktop, mobile and print, using only the files
 * in the run directory. The history is streamed several times, so memory use does not grow with its
 * size.
 */
public final class ChaosHtmlReport {
  /** The name of the history file in a run directory. */
  public static final String HISTORY = "history.jsonl";

  /** The name of the file that contains the command to repeat the run. */
  public static final String COMMAND = "command.txt";

  private static final int MAX_FAULT_ROWS = 200;

  /** Expands collapsed sections for printing, and scrolls each anomaly chart to its evidence. */
  private static final String SCRIPT =
      """
      addEventListener('beforeprint', () =>
        document.querySelectorAll('details').forEach(each => each.open = true));
      addEventListener('load', () => document.querySelectorAll('.calls').forEach(each => {
        const named = each.querySelector('.named');
        if (named) each.scrollLeft = named.getBoundingClientRect().left - each.offsetLeft - 90;
      }));
      """;

  private final HtmlWriter html;
  private final RunStatistics run;

  private ChaosHtmlReport(HtmlWriter html, RunStatistics run) {
    this.html = html;
    this.run = run;
  }

  /**
   * Writes the page, replacing any existing file.
   *
   * @throws IllegalArgumentException if a history line is not a JSON object, with its line number
   */
  public static void write(Path directory, List<CheckerVerdict> verdicts, Path output)
      throws IOException {
    Path history = directory.resolve(HISTORY);
    var run = RunStatistics.of(history);
    var anomalies = new LinkedHashMap<CheckerVerdict.Invalid, List<AnomalyContext>>();
    for (var verdict : verdicts) {
      if (verdict instanceof CheckerVerdict.Invalid invalid) {
        anomalies.put(invalid, AnomalyContext.of(history, invalid));
      }
    }
    Path command = directory.resolve(COMMAND);
    String reproduceCommand =
        Files.exists(command)
            ? Files.readString(command).strip()
            : "kontiki chaos run --seed " + run.seed;
    try (var out = Files.newBufferedWriter(output)) {
      out.write("<!DOCTYPE html>\n");
      var html = new HtmlWriter(out);
      new ChaosHtmlReport(html, run)
          .writePage(
              verdicts, reproduceCommand, new AnomalySection(html, directory, run), anomalies);
    }
  }

  private void writePage(
      List<CheckerVerdict> verdicts,
      String reproduceCommand,
      AnomalySection section,
      Map<CheckerVerdict.Invalid, List<AnomalyContext>> anomalies)
      throws IOException {
    html.open("html", "lang", "en").open("head");
    html.empty("meta", "charset", "utf-8");
    html.empty("meta", "name", "viewport", "content", "width=device-width,initial-scale=1");
    // Block all external resources and all other scripts, whatever the keys contain.
    html.empty(
        "meta",
        "http-equiv",
        "Content-Security-Policy",
        "content",
        "default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-" + hash(SCRIPT) + "'");
    html.element("title", "Chaos run, seed " + run.seed + ": " + result(verdicts));
    html.trustedElement("style", style()).trustedElement("script", SCRIPT).close();
    html.open("body").open("main");
    html.element("h1", "Chaos run: " + result(verdicts), "class", result(verdicts));
    writeVerdicts(verdicts);
    html.open("p").text("Seed " + run.seed + ". To repeat this fault schedule:").close();
    html.element("pre", reproduceCommand);
    writeSummary();
    for (var anomaly : anomalies.entrySet()) {
      section.write(anomaly.getKey(), anomaly.getValue());
    }
    if (result(verdicts).equals("undecided")) {
      section.writeFinalLogs();
    }
    writeTimeline(
        anomalies.values().stream().flatMap(List::stream).map(AnomalyContext::fromNanos).toList());
    writeOperationTable();
    writeFaultTable();
    html.close().close().close();
  }

  private static String result(List<CheckerVerdict> verdicts) {
    if (verdicts.stream().anyMatch(CheckerVerdict.Invalid.class::isInstance)) {
      return "invalid";
    }
    boolean isValid = verdicts.stream().allMatch(CheckerVerdict.Valid.class::isInstance);
    return isValid && !verdicts.isEmpty() ? "valid" : "undecided";
  }

  private void writeVerdicts(List<CheckerVerdict> verdicts) throws IOException {
    html.open("ul", "class", "verdicts");
    for (var verdict : verdicts) {
      String result = result(List.of(verdict));
      html.open("li", "class", result);
      html.element("b", result).element("span", verdict.checker(), "class", "checker");
      html.element("span", HtmlWriter.shorten(verdict.summary(), RecordedLine.MAX_TEXT)).close();
    }
    html.close();
  }

  private void writeSummary() throws IOException {
    var numbers = new LinkedHashMap<String, String>();
    numbers.put("operations", ChaosReportUnitFormatter.count(run.timeline.calls()));
    for (var ending : Status.values()) {
      numbers.put(ending.label(), ChaosReportUnitFormatter.count(run.timeline.calls(ending)));
    }
    numbers.put("faults", ChaosReportUnitFormatter.count(run.faults.count()));
    numbers.put(
        "longest outage, from "
            + ChaosReportUnitFormatter.timestamp(run.faults.longestOutageStart(), 1),
        ChaosReportUnitFormatter.duration(run.faults.longestOutageNanos()));
    html.open("dl");
    for (Map.Entry<String, String> number : numbers.entrySet()) {
      html.open("div").element("dt", number.getKey()).element("dd", number.getValue()).close();
    }
    html.close();
  }

  private void writeTimeline(List<Long> anomalies) throws IOException {
    html.open("section").element("h2", "Over time");
    html.open("p", "class", "legend");
    int color = 0;
    for (String kind : run.timeline.kinds().keySet()) {
      html.element("span", kind, "class", "k" + color++);
    }
    html.element("span", "failed or unknown", "class", "refused");
    html.element("span", "fault", "class", "shade");
    if (!anomalies.isEmpty()) {
      html.element("span", "anomaly", "class", "anomalous");
    }
    html.close();
    html.open("div", "class", "wide run");
    new TimelineChart(html, run, anomalies).draw();
    html.close();
    long seconds = run.timeline.bucketSeconds();
    html.element(
        "p",
        "Each point covers "
            + (seconds == 1 ? "one second" : seconds + " seconds")
            + ". Latencies are for acknowledged calls, on a logarithmic scale: the thick line is"
            + " the median, the thin line the 99th percentile and the dotted line the maximum.",
        "class",
        "note");
    html.close();
  }

  private void writeOperationTable() throws IOException {
    html.open("section").element("h2", "By operation").open("div", "class", "wide").open("table");
    html.row("th", "", "acknowledged", "failed", "unknown", "p50", "p99", "max");
    for (var entry : run.timeline.kinds().entrySet()) {
      var kind = entry.getValue();
      var latencies = kind.total();
      html.row(
          "td",
          entry.getKey(),
          ChaosReportUnitFormatter.count(kind.calls(Status.ACKNOWLEDGED)),
          ChaosReportUnitFormatter.count(kind.calls(Status.FAILED)),
          ChaosReportUnitFormatter.count(kind.calls(Status.UNKNOWN)),
          latency(latencies, latencies.percentile(50)),
          latency(latencies, latencies.percentile(99)),
          latency(latencies, latencies.maxNanos));
    }
    html.close().close().close();
  }

  private static String latency(ChaosCallTimeline.Bucket latencies, long nanos) {
    return latencies.acknowledged() == 0 ? "none" : ChaosReportUnitFormatter.duration(nanos);
  }

  private void writeFaultTable() throws IOException {
    var windows = run.faults.windows();
    if (windows.isEmpty()) {
      return;
    }
    html.open("section").element("h2", "Faults").open("div", "class", "wide").open("table");
    html.row("th", "fault", "begin", "reverted after", "longest outage before the next fault");
    for (var fault : windows.subList(0, Math.min(windows.size(), MAX_FAULT_ROWS))) {
      html.row(
          "td",
          fault.name,
          ChaosReportUnitFormatter.timestamp(fault.beginNanos, 1),
          ChaosReportUnitFormatter.duration(fault.endNanos - fault.beginNanos),
          ChaosReportUnitFormatter.duration(fault.outageNanos));
    }
    html.close().close();
    if (run.faults.count() > MAX_FAULT_ROWS) {
      html.element(
          "p", ChaosReportUnitFormatter.count(run.faults.count() - MAX_FAULT_ROWS) + " more");
    }
    html.close();
  }

  private static String style() throws IOException {
    try (InputStream style = ChaosHtmlReport.class.getResourceAsStream("report.css")) {
      if (style == null) {
        throw new IOException("report.css is missing from this build");
      }
      return new String(style.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String hash(String script) {
    return Base64.getEncoder().encodeToString(Sha256.of(script));
  }
}
