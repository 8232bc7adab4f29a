package kontiki.bench.simulate;

import java.util.List;
import kontiki.bench.MedianRange;
import kontiki.bench.simulate.SimulationReport.Metric;
import kontiki.bench.simulate.SimulationReport.Section;
import kontiki.bench.simulate.SimulationReport.Side;

/**
 * Draws a report as a self-contained SVG: a row for each metric, a column for the cold and the warm
 * rounds, and a bar for each cluster. The bars of a row share one scale, which starts at zero. The
 * image has its own background, so it is readable on any page. Used by one thread.
 */
final class SimulationPlot {
  private static final int MARGIN = 20;
  private static final int LINE = 20;
  private static final int BAR_HEIGHT = 14;
  private static final int MAX_BAR_WIDTH = 190;
  private static final int COLUMN_WIDTH = 370;
  private static final int MIN_WIDTH = 760;

  /** An estimate, because the font is the viewer's. */
  private static final int CHARACTER_WIDTH = 9;

  private static final String DOCUMENT =
      """
      <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s" \
      role="img" font-family="system-ui, sans-serif" font-size="12">
      <title>%3$s</title>
      <style>
      .page { fill: #fff } text { fill: #1f2328 } .note { fill: #59636e } path { stroke: #1f2328 }
      .side0 { fill: #4c9be8 } .side1 { fill: #e08a1e } .heading { font-weight: 600 }
      @media (prefers-color-scheme: dark) {
        .page { fill: #161b22 } text { fill: #f0f6fc } .note { fill: #9ea7b3 } path { stroke: #f0f6fc }
      }
      </style>
      <rect class="page" width="%1$s" height="%2$s" rx="8"/>
      %4$s</svg>
      """;

  private final SimulationReport report;
  private final StringBuilder body = new StringBuilder();
  private final int nameWidth;

  /** The baseline of the current line. */
  private int y = MARGIN + LINE / 2;

  private SimulationPlot(SimulationReport report) {
    this.report = report;
    int longest = report.sides().stream().mapToInt(side -> side.name().length()).max().orElse(0);
    this.nameWidth = Math.max(longest * CHARACTER_WIDTH + MARGIN, 160);
  }

  static String svg(SimulationReport report) {
    return new SimulationPlot(report).draw();
  }

  private String draw() {
    String title = "kontiki simulate: " + report.settings();
    text("heading", MARGIN, title);
    y += LINE * 3 / 2;
    List<Section> sections = report.sections();
    for (int column = 0; column < sections.size(); column++) {
      text("heading", left(column), sections.get(column).title());
    }
    report.metrics().stream().filter(metric -> !report.isIncomparable(metric)).forEach(this::row);
    y += LINE / 2;
    for (String note : report.notes()) {
      y += LINE;
      text("note", MARGIN, note);
    }
    int width = Math.max(left(sections.size()), MIN_WIDTH);
    return DOCUMENT.formatted(width, y + MARGIN, escape(title), body);
  }

  private int left(int column) {
    return MARGIN + nameWidth + column * COLUMN_WIDTH;
  }

  private void row(Metric metric) {
    List<Section> sections = report.sections();
    List<Side> sides = report.sides();
    List<SimulationResult> all = sides.stream().flatMap(side -> side.rounds().stream()).toList();
    double max = MedianRange.of(all, metric.of()).max();
    double scale = max > 0 ? MAX_BAR_WIDTH / max : 0;
    y += LINE * 3 / 2;
    text("heading", MARGIN, metric.label());
    for (int column = 0; sides.size() == 2 && column < sections.size(); column++) {
      String ratio = report.ratio(sections.get(column), metric);
      text("note", left(column), "ratio " + ratio);
    }
    for (int index = 0; index < sides.size(); index++) {
      y += LINE;
      text("name", MARGIN, sides.get(index).name());
      for (int column = 0; column < sections.size(); column++) {
        Section section = sections.get(column);
        MedianRange value = section.value(sides.get(index), metric);
        long end =
            Double.isNaN(value.median()) ? left(column) : bar(index, left(column), value, scale);
        text("value", end + 6, section.format(value, metric.digits()));
      }
    }
  }

  /** Draws the median as a bar and the range as a line over it. Returns their right edge. */
  private long bar(int side, int left, MedianRange value, double scale) {
    int top = y - BAR_HEIGHT + 3;
    long width = Math.max(1, Math.round(value.median() * scale));
    body.append(
        "<rect class=\"side%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\"/>\n"
            .formatted(side, left, top, width, BAR_HEIGHT));
    long from = left + Math.round(value.min() * scale);
    long to = left + Math.round(value.max() * scale);
    if (value.min() < value.max()) {
      body.append(
          "<path fill=\"none\" d=\"M%s %sv8m0 -4H%sm0 -4v8\"/>\n".formatted(from, top + 3, to));
    }
    return to;
  }

  private void text(String style, long x, String text) {
    body.append(
        "<text class=\"%s\" x=\"%s\" y=\"%s\">%s</text>\n".formatted(style, x, y, escape(text)));
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
