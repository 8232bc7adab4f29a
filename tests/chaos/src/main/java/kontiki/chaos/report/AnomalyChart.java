package kontiki.chaos.report;

import static kontiki.chaos.report.ChaosReportUnitFormatter.coordinate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.chaos.report.RecordedCall.Status;

/**
 * Draws the calls around an anomaly as bars from invocation to return, one row per client. Bars
 * overlap exactly if the calls did. They are stretched to fit their labels, so the real times are
 * shown above.
 */
final class AnomalyChart {
  /** Omitted from labels, because the counts are evident from the steps themselves. */
  private static final Set<String> COUNT_FIELDS = Set.of("steps", "reads");

  private static final int MAX_LABEL_LENGTH = 34;
  private static final double CHARACTER_WIDTH = 6.7;
  private static final int PADDING = 6;
  private static final int MIN_STEP = 10;
  private static final int ROW_HEIGHT = 38;
  private static final int BAR_HEIGHT = 32;
  private static final int TOP = 22;
  private static final int TICK_WIDTH = 74;

  /** The invocation or return of a call, ordered by history line. */
  private record Edge(RecordedCall call, boolean isEnd) {
    long line() {
      return isEnd ? call.completion().number() : call.invocation().number();
    }

    long nanos() {
      return isEnd ? call.endNanos() : call.beginNanos();
    }
  }

  private final HtmlWriter html;
  private final AnomalyContext anomaly;
  private final List<RecordedCall> calls;
  private final Map<RecordedCall, Double> begins = new HashMap<>();
  private final Map<RecordedCall, Double> ends = new HashMap<>();

  AnomalyChart(HtmlWriter html, AnomalyContext anomaly) {
    this.html = html;
    this.anomaly = anomaly;
    this.calls = anomaly.calls();
  }

  void draw() throws IOException {
    var edges = edges();
    double width = layOut(edges) + PADDING;
    var rows = rows();
    int height =
        TOP + ROW_HEIGHT * (1 + rows.values().stream().mapToInt(row -> row).max().orElse(0));
    html.open(
        "svg",
        "viewBox",
        ChaosReportUnitFormatter.format("0 0 %.0f %d", width, height),
        "style",
        ChaosReportUnitFormatter.format("width:%.0fpx", width),
        "role",
        "img",
        "aria-label",
        "the calls around the anomaly");
    drawTicks(edges, height);
    for (var call : calls) {
      drawBar(call, TOP + ROW_HEIGHT * rows.getOrDefault(call.process(), 0));
    }
    html.close();
  }

  private List<Edge> edges() {
    var edges = new ArrayList<Edge>();
    long last = calls.stream().mapToLong(call -> call.completion().number()).max().orElse(0);
    for (var call : calls) {
      edges.add(new Edge(call, false));
      edges.add(new Edge(call, true));
    }
    // A call without a response has no return line, so it sorts after all others.
    edges.sort(
        Comparator.comparingLong((Edge edge) ->
                edge.isEnd() && edge.call().responseFields().isEmpty() ? last + 1 : edge.line())
            .thenComparing(Edge::isEnd));
    return edges;
  }

  /** Places each edge after the previous one, leaving each bar wide enough for its label. */
  private double layOut(List<Edge> edges) {
    double x = 0;
    for (var edge : edges) {
      x += MIN_STEP;
      if (edge.isEnd()) {
        int text =
            Math.max(requestLabel(edge.call()).length(), responseLabel(edge.call()).length());
        double begin = begins.getOrDefault(edge.call(), x);
        x = Math.max(x, begin + text * CHARACTER_WIDTH + 2 * PADDING);
        ends.put(edge.call(), x);
      } else {
        begins.put(edge.call(), x);
      }
    }
    return x;
  }

  /** Assigns each client's calls to one row, which other clients share if they do not overlap. */
  private Map<String, Integer> rows() {
    var spans = new LinkedHashMap<String, double[]>();
    for (var call : calls) {
      double begin = begins.getOrDefault(call, 0.0);
      double end = ends.getOrDefault(call, 0.0);
      var span = spans.computeIfAbsent(call.process(), _ -> new double[] {begin, end});
      span[1] = Math.max(span[1], end);
    }
    var rows = new HashMap<String, Integer>();
    var taken = new ArrayList<Double>();
    spans.forEach((process, span) -> {
      int row = 0;
      while (row < taken.size() && taken.get(row) >= span[0]) {
        row++;
      }
      if (row == taken.size()) {
        taken.add(span[1]);
      } else {
        taken.set(row, span[1]);
      }
      rows.put(process, row);
    });
    return rows;
  }

  private void drawTicks(List<Edge> edges, int height) throws IOException {
    double free = 0;
    for (var edge : edges) {
      double x = (edge.isEnd() ? ends : begins).getOrDefault(edge.call(), 0.0);
      if (x >= free) {
        String at = coordinate(x);
        html.empty("line", "class", "grid", "x1", at, "x2", at, "y1", TOP - 6, "y2", height);
        html.element("text", ChaosReportUnitFormatter.timestamp(edge.nanos(), 4), "x", at, "y", 11);
        free = x + TICK_WIDTH;
      }
    }
  }

  private void drawBar(RecordedCall call, int y) throws IOException {
    double x = begins.getOrDefault(call, 0.0);
    double width = ends.getOrDefault(call, x) - x;
    String style = "call " + call.status().label() + (anomaly.isCited(call) ? " named" : "");
    html.open("g", "class", style);
    html.element("title", details(call));
    html.empty(
        "rect",
        "x",
        coordinate(x),
        "y",
        y,
        "width",
        coordinate(width),
        "height",
        BAR_HEIGHT,
        "rx",
        3);
    String textAt = coordinate(x + PADDING);
    html.element("text", requestLabel(call), "x", textAt, "y", y + 13);
    html.element("text", responseLabel(call), "x", textAt, "y", y + 26);
    html.close();
  }

  /** Formats the operation and values, plus each key's last segment if there are several keys. */
  private String requestLabel(RecordedCall call) {
    boolean hasKeys = anomaly.keys().size() != 1;
    String values =
        call.requestFields().entrySet().stream()
            .filter(field -> !COUNT_FIELDS.contains(field.getKey()))
            .filter(field -> hasKeys || !RecordedCall.isKey(field.getKey()))
            .map(field ->
                RecordedCall.isKey(field.getKey())
                    ? field.getValue().substring(field.getValue().lastIndexOf('/') + 1)
                    : field.getValue())
            .collect(Collectors.joining(" "));
    return HtmlWriter.shorten((call.kind() + " " + values).strip(), MAX_LABEL_LENGTH);
  }

  private static String responseLabel(RecordedCall call) {
    var fields = new LinkedHashMap<>(call.responseFields());
    String revision = fields.remove("revision");
    fields.keySet().removeIf(name -> COUNT_FIELDS.contains(name) || name.matches("mod\\d*"));
    boolean foundNothing =
        fields.size() == 1
            && Set.of("read", "refused", "deleted").contains(call.completion().text("got"));
    String text = String.join(" ", fields.values());
    return switch (call.status()) {
      case ACKNOWLEDGED ->
          HtmlWriter.shorten(
              text + (foundNothing ? " nothing" : "") + (revision == null ? "" : " @" + revision),
              MAX_LABEL_LENGTH);
      case FAILED, UNKNOWN ->
          HtmlWriter.shorten(call.status().label() + " " + text, MAX_LABEL_LENGTH).strip();
    };
  }

  private static String details(RecordedCall call) {
    return ChaosReportUnitFormatter.timestamp(call.beginNanos(), 6)
        + ", "
        + ChaosReportUnitFormatter.duration(call.latencyNanos())
        + ", client "
        + call.process()
        + ": "
        + call.kind()
        + " "
        + fields(call.requestFields())
        + " -> "
        + (call.status() == Status.ACKNOWLEDGED ? "" : call.status().label() + " ")
        + fields(call.responseFields());
  }

  /** Formats fields with their names in the history: {@code key=a value=1}. */
  static String fields(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + field.getValue())
        .collect(Collectors.joining(" "));
  }
}
