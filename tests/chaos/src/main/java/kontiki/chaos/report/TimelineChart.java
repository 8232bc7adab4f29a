package kontiki.chaos.report;

import static kontiki.chaos.report.ChaosReportUnitFormatter.coordinate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import kontiki.chaos.report.ChaosCallTimeline.Bucket;

/**
 * Draws the timeline of a run: fault labels, the throughput of each operation kind, and below it
 * their latencies. Faults are shaded across all panels.
 */
final class TimelineChart {
  private static final int WIDTH = 960;
  private static final int LEFT = 58;
  private static final int RIGHT = WIDTH - 24;

  /** With more faults only a few labels would fit, which would be misleading. */
  private static final int MAX_NAMES = 40;

  private static final int NAME_ROWS = 4;
  private static final int NAME_HEIGHT = 14;
  private static final double NAME_CHARACTER = 6.2;
  private static final int TOP = NAME_ROWS * NAME_HEIGHT + 4;
  private static final int TITLE = 28;
  private static final int RATE_HEIGHT = 130;
  private static final int LATENCY_HEIGHT = 90;
  private static final int AXIS = 24;
  private static final double MIN_BUCKET_FRACTION = 0.25;
  private static final int DASH = 3;
  private static final int MAX_TICKS = 12;
  private static final int[] TICK_SECONDS = {
    1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400
  };

  private final HtmlWriter html;
  private final RunStatistics run;
  private final List<Long> anomalies;
  private final double seconds;
  private final int bottom;

  /**
   * @param anomalies the times at which checkers found anomalies
   */
  TimelineChart(HtmlWriter html, RunStatistics run, List<Long> anomalies) {
    this.html = html;
    this.run = run;
    this.anomalies = anomalies;
    this.seconds = Math.max(1, run.endNanos / 1e9);
    int panels = run.timeline.kinds().size() * (TITLE + LATENCY_HEIGHT);
    this.bottom = TOP + TITLE + RATE_HEIGHT + panels;
  }

  void draw() throws IOException {
    html.open(
        "svg",
        "viewBox",
        "0 0 " + WIDTH + " " + (bottom + AXIS),
        "role",
        "img",
        "aria-label",
        "rates and latencies over time, with the faults");
    drawFaultBands();
    drawFaultLabels();
    drawTimeAxis();
    for (long anomaly : anomalies) {
      String x = coordinate(x(anomaly / 1e9));
      html.empty("line", "class", "anomalous", "x1", x, "x2", x, "y1", TOP, "y2", bottom);
    }
    int top = TOP + TITLE;
    drawRates(top);
    top += RATE_HEIGHT;
    int kind = 0;
    var scale = new LogScale(run.timeline);
    for (var entry : run.timeline.kinds().entrySet()) {
      top += TITLE;
      drawTitle(entry.getKey() + ": latency", top);
      drawLatencies(entry.getValue(), kind++, top, scale);
      top += LATENCY_HEIGHT;
    }
    html.close();
  }

  private double x(double atSeconds) {
    return LEFT + (RIGHT - LEFT) * Math.clamp(atSeconds / seconds, 0, 1);
  }

  /** Draws a shaded band for each fault, with its name as a tooltip. */
  private void drawFaultBands() throws IOException {
    for (var fault : run.faults.windows()) {
      double from = x(fault.beginNanos / 1e9);
      double width = Math.max(1, x(fault.endNanos / 1e9) - from);
      html.open("g", "class", "fault");
      html.element(
          "title",
          fault.name
              + ", "
              + ChaosReportUnitFormatter.timestamp(fault.beginNanos, 1)
              + " to "
              + ChaosReportUnitFormatter.timestamp(fault.endNanos, 1));
      html.empty(
          "rect",
          "x",
          coordinate(from),
          "y",
          TOP,
          "width",
          coordinate(width),
          "height",
          bottom - TOP);
      html.close();
    }
  }

  /** Draws each fault's name at its start, in the nearest row that has space. */
  private void drawFaultLabels() throws IOException {
    if (run.faults.count() > MAX_NAMES) {
      html.element("text", run.faults.count() + " faults, listed below", "x", LEFT, "y", TOP - 8);
      return;
    }
    double[] taken = new double[NAME_ROWS];
    for (var fault : run.faults.windows()) {
      double from = x(fault.beginNanos / 1e9);
      double length = fault.name.length() * NAME_CHARACTER;
      double textAt = Math.min(from, RIGHT - length);
      for (int row = 0; row < NAME_ROWS; row++) {
        if (taken[row] <= textAt) {
          taken[row] = textAt + length + 8;
          int y = TOP - 6 - row * NAME_HEIGHT;
          html.element("text", fault.name, "class", "fault", "x", coordinate(textAt), "y", y);
          break;
        }
      }
    }
  }

  private void drawTimeAxis() throws IOException {
    int step = TICK_SECONDS[TICK_SECONDS.length - 1];
    for (int i = TICK_SECONDS.length - 1; i >= 0 && seconds / TICK_SECONDS[i] <= MAX_TICKS; i--) {
      step = TICK_SECONDS[i];
    }
    for (int at = 0; at <= seconds; at += step) {
      String x = coordinate(x(at));
      html.empty("line", "class", "grid", "x1", x, "x2", x, "y1", TOP, "y2", bottom);
      String label =
          step < 60
              ? at + " s"
              : ChaosReportUnitFormatter.format(
                  "%d:%02d", at / (step < 3600 ? 60 : 3600), step < 3600 ? at % 60 : 0);
      html.element("text", label, "x", x, "y", bottom + 16, "text-anchor", "middle");
    }
  }

  private void drawTitle(String text, int top) throws IOException {
    html.element("text", text, "class", "title", "x", LEFT, "y", top - 6);
  }

  private void drawGridLine(double y, String label) throws IOException {
    html.empty(
        "line", "class", "grid", "x1", LEFT, "x2", RIGHT, "y1", coordinate(y), "y2", coordinate(y));
    html.element("text", label, "x", LEFT - 6, "y", coordinate(y + 4), "text-anchor", "end");
  }

  private void drawRates(int top) throws IOException {
    drawTitle("calls per second", top);
    var notAcknowledged = new ArrayList<Bucket>();
    double max = 1;
    for (var kind : run.timeline.kinds().values()) {
      for (int i = 0; i < kind.buckets.size(); i++) {
        if (notAcknowledged.size() <= i) {
          notAcknowledged.add(new Bucket());
        }
        notAcknowledged.get(i).notAcknowledged += kind.buckets.get(i).notAcknowledged;
        max = Math.max(max, kind.buckets.get(i).acknowledged() / bucketLength(i));
        max = Math.max(max, notAcknowledged.get(i).notAcknowledged / bucketLength(i));
      }
    }
    double scale = roundUp(max);
    int end = top + RATE_HEIGHT;
    for (int part = 0; part <= 4; part++) {
      String label =
          scale < 4 && part % 4 != 0
              ? ""
              : ChaosReportUnitFormatter.count(Math.round(scale * part / 4));
      drawGridLine(end - part * RATE_HEIGHT / 4.0, label);
    }
    int color = 0;
    for (var kind : run.timeline.kinds().values()) {
      drawLine(
          kind.buckets,
          "k" + color++,
          (bucket, index) ->
              end - RATE_HEIGHT * bucket.acknowledged() / bucketLength(index) / scale);
    }
    drawLine(
        notAcknowledged,
        "refused",
        (bucket, index) ->
            bucket.notAcknowledged == 0
                ? Double.NaN
                : end - RATE_HEIGHT * bucket.notAcknowledged / bucketLength(index) / scale);
  }

  /** Rounds up to 1, 2, 4, 6 or 8 times a power of ten, so the axis divides into quarters. */
  private static double roundUp(double value) {
    double power = Math.pow(10, Math.floor(Math.log10(value)));
    for (double step : new double[] {1, 2, 4, 6, 8}) {
      if (value <= step * power) {
        return step * power;
      }
    }
    return 10 * power;
  }

  private void drawLatencies(ChaosCallTimeline.Series kind, int color, int top, LogScale scale)
      throws IOException {
    int end = top + LATENCY_HEIGHT;
    for (int power = scale.first; power <= scale.last; power++) {
      boolean hasLabel = (power - scale.first) % (scale.last - scale.first > 5 ? 2 : 1) == 0;
      drawGridLine(
          end - LATENCY_HEIGHT * scale.fraction(Math.pow(10, power)),
          hasLabel ? LogScale.label(power) : "");
    }
    List<ToDoubleFunction<ChaosCallTimeline.Bucket>> measures =
        List.of(each -> each.maxNanos, each -> each.percentile(99), each -> each.percentile(50));
    String[] names = {"max", "p99", "p50"};
    for (int i = 0; i < names.length; i++) {
      var measure = measures.get(i);
      drawLine(
          kind.buckets,
          "k" + color + " " + names[i],
          (bucket, _) ->
              bucket.acknowledged() == 0
                  ? Double.NaN
                  : end - LATENCY_HEIGHT * scale.fraction(measure.applyAsDouble(bucket)));
    }
  }

  /** Returns the seconds that a bucket covers. The last bucket is usually partial. */
  private double bucketLength(int bucket) {
    long bucketSeconds = run.timeline.bucketSeconds();
    return Math.clamp(
        seconds - bucket * bucketSeconds, MIN_BUCKET_FRACTION * bucketSeconds, bucketSeconds);
  }

  /** Returns whether the last bucket is too short for a meaningful rate, and so is not drawn. */
  private boolean isTooShort(int bucket) {
    long bucketSeconds = run.timeline.bucketSeconds();
    return bucket > 0 && seconds - bucket * bucketSeconds < MIN_BUCKET_FRACTION * bucketSeconds;
  }

  /** Computes the y coordinate of a bucket's point, or NaN if it has none. */
  private interface Height {
    double of(Bucket bucket, int index);
  }

  private void drawLine(List<Bucket> buckets, String style, Height height) throws IOException {
    var path = new StringBuilder();
    boolean isDrawing = false;
    for (int i = 0; i < buckets.size(); i++) {
      double y = height.of(buckets.get(i), i);
      if (Double.isNaN(y) || isTooShort(i)) {
        isDrawing = false;
        continue;
      }
      double x = x(i * run.timeline.bucketSeconds() + bucketLength(i) / 2);
      // Start each line with a short dash, so that an isolated point is visible.
      path.append(isDrawing ? "L" : "M").append(coordinate(isDrawing ? x : x - DASH));
      path.append(' ').append(coordinate(y)).append(isDrawing ? "" : "h" + DASH);
      isDrawing = true;
    }
    if (!path.isEmpty()) {
      html.empty("path", "class", style, "d", path);
    }
  }

  /** The powers of ten, in nanoseconds, that bound all latencies of a run. */
  private static final class LogScale {
    final int first;
    final int last;

    LogScale(ChaosCallTimeline timeline) {
      double min = Double.MAX_VALUE;
      double max = 1_000_000;
      for (var kind : timeline.kinds().values()) {
        for (var bucket : kind.buckets) {
          if (bucket.acknowledged() > 0) {
            min = Math.min(min, bucket.percentile(50));
            max = Math.max(max, bucket.maxNanos);
          }
        }
      }
      last = (int) Math.ceil(Math.log10(max));
      first = Math.clamp((int) Math.floor(Math.log10(Math.max(1, min))), 3, last - 1);
    }

    /** Returns the position of a latency on the scale, from 0 to 1. */
    double fraction(double nanos) {
      return Math.clamp((Math.log10(Math.max(1, nanos)) - first) / (last - first), 0, 1);
    }

    static String label(int power) {
      String[] units = {"ns", "µs", "ms", "s"};
      int unit = Math.min(3, power / 3);
      return ChaosReportUnitFormatter.format(
          "%.0f %s", Math.pow(10, power - 3 * unit), units[unit]);
    }
  }
}
